# volume_faults.sh SECONDS SEED, inside a world. See volume_faults.rs.
#
# Each mount writes increasing numbers to its own files and reads the other mount's. A number is
# recorded in acked/ once its write has been acknowledged. An operation may fail during a fault, but
# a read must never return an older number or report that a recorded file does not exist.
export LC_ALL=C
duration=$1 seed=$2
cd "$(mktemp -d)" && mkdir acked || exit 1
g() { gluster --mode=script "$@"; }
fail() { echo "$*" >> failures; }
bricks() { echo server{1,2,3}:/data/set$1; }
finish() {
    touch stop calm; [ -s failures ] || exit 0
    head -20 failures >&2; tail -20 faults >&2; tail /var/log/glusterfs/*rebalance.log >&2; exit 1
}
# retry COMMAND: repeats a command that faults may make fail. A migration needs all its bricks, so
# continuous faults can starve it. After a minute the faults pause, and the command must succeed.
retry() {
    local start=$SECONDS
    until "$@" > out 2>&1; do
        [ $((SECONDS - start)) -lt 180 ] || { fail "timed out: $*: $(cat out)"; finish; }
        if [ $((SECONDS - start)) -ge 60 ]; then
            [ -e paused ] || echo "$SECONDS paused for: $*" | tee paused
            g volume heal vol > /dev/null 2>&1
        fi
        sleep .3
    done
    rm -f paused
}

# check MOUNT NAME: reads a file, and records a violation. Fails if the file is unavailable.
check() {
    local wanted got
    read -r wanted < acked/$2 && [ -n "$wanted" ] || return 0
    if got=$(cat /mnt/$1/${2/-//} 2>&1); then
        [ -n "$got" ] && [ "$got" -ge $wanted ] || fail "stale: $2 on $1 has '$got', not $wanted"
        echo >> reads
    else
        [[ $got != *'No such file'* ]] || fail "lost: $2 on $1: $got"
        return 1
    fi
}

# writer OWN OTHER: overwrites files, replaces them by rename, and creates new ones.
writer() {
    local n=10000000 name path names
    put() { echo $n | dd of=$1 conv=notrunc status=none; }
    RANDOM=$seed$(printf %d "'$1")
    until [ -e stop ]; do
        n=$((n + 1)) name=d$((RANDOM % 3))-$1$((RANDOM % 5))
        ((RANDOM % 40)) || name=${name}x$n
        path=/mnt/$1/${name/-//}
        if ((RANDOM % 4)); then put $path; else put $path.$n && mv -T $path.$n $path; fi &&
            echo $n 1<> acked/$name && echo >> writes || sleep .1
        names=(acked/*-$2*); name=${names[RANDOM % ${#names[@]}]}
        [ ! -e $name ] || check $1 ${name#acked/}
    done
}

# Injects one fault at a time and repairs it, until the file `calm` appears.
faults() {
    local server set mounts=(a b) process
    RANDOM=$seed
    until [ -e calm ]; do
        sleep 1.$((RANDOM % 10)); read -r set < newest
        [ ! -e paused ] || continue
        server=server$((RANDOM % 3 + 1)) set=$((set - RANDOM % 2)) process=
        case $((RANDOM % 6)) in
            0|1) set -- kill $server:/data/set$set ;;
            2) set -- kill server1/rebalance ;;
            3) set -- cut mount:/mnt/${mounts[RANDOM % 2]} $server:/data/set$set ;;
            4) set -- cut server1 server$((RANDOM % 2 + 2)) ;;
            5) set -- kill $server/glustershd ;;
        esac
        lab "$@" > /dev/null 2>&1 || continue
        echo "$SECONDS $*" >> faults
        sleep $((RANDOM % 5)); lab heal > /dev/null; g volume start vol force > /dev/null 2>&1
    done
}

# is_done STATUS-COMMAND: succeeds once every worker has ended.
is_done() { "$@" > status && ! grep -q 'in progress' status; }
has_set() { g volume info vol | grep -q "/data/set$1\$"; }
grow() { has_set $1 || g volume add-brick vol $(bricks $1) force; }
# shrink SET: takes the next step in removing a set, and succeeds once it is gone. The commit is
# tried before `start`, which would run a completed migration again.
shrink() {
    has_set $1 || return 0
    if g volume remove-brick vol $(bricks $1) status > status; then
        grep 'in progress' status && return 1
        grep -q failed status && g volume remove-brick vol $(bricks $1) stop
        g volume remove-brick vol $(bricks $1) commit && return 0
    fi
    g volume remove-brick vol $(bricks $1) start
    return 1
}
is_healed() { g volume heal vol; [ $(g volume heal vol info | grep -c 'entries: 0$') = 3 ]; }

retry g peer probe server2; retry g peer probe server3
retry g volume create vol replica 3 $(bricks 1) force
retry g volume set vol network.ping-timeout 3; retry g volume start vol
mkdir -p /mnt/a /mnt/b
retry mount -t glusterfs server1:/vol /mnt/a; retry mount -t glusterfs server2:/vol /mnt/b
retry mkdir -p /mnt/a/d{0,1,2}
set=1; echo $set > newest; touch faults reads writes
writer a b 2> errors-a & writers=$!
writer b a 2> errors-b & writers+=" $!"
retry eval '[ $(ls acked | wc -l) -ge 12 ]'
faults & injector=$!
end=$((SECONDS + duration))
while [ $set = 1 ] || { [ $SECONDS -lt $end ] && [ ! -s failures ]; }; do
    retry grow $((++set)); echo $set 1<> newest
    retry g volume rebalance vol start; retry is_done g volume rebalance vol status
    retry shrink $((set - 1))
done
touch calm; wait $injector; touch stop; wait $writers
retry is_healed
for name in $(ls acked); do
    check a $name && check b $name || fail "unreadable: $name"
    for server in server{2,3}; do
        lab on $server cat /data/set$set/${name/-//} | cmp -s - /data/set$set/${name/-//} ||
            fail "replicas differ: $name on $server"
    done
done
echo "$((set - 1)) rounds, $(wc -l < faults) faults, $(wc -l < writes) acknowledged writes," \
    "$(wc -l < reads) checked reads, $(ls acked | wc -l) files"
echo "Failed writes by error:"; sed 's/.*: //' errors-? | sort | uniq -c
finish
