# Runs the script in $1, one line at a time, and prints a transcript: `$ COMMAND`, the command's
# output, its errors after `! `, and `[CODE]` if it failed. The same file drives both sides.
export LC_ALL=C.UTF-8
umask 022

g() { gluster --mode=script "$@"; }

# Repeats a command until it succeeds. Prints nothing unless a minute passes first.
soon() {
    local deadline=$((SECONDS + ${PATIENCE:-60}))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $deadline ] || { echo "timed out: $*"; return 1; }
        sleep 0.2
    done
}

not() { ! "$@"; }

# count N PATTERN COMMAND...: succeeds if exactly N lines of the command's output match.
count() { [ "$("${@:3}" | grep -cE "$2")" = "$1" ]; }

# pool N: joins the first N servers.
pool() {
    local n
    for n in $(seq 2 "$1"); do g peer probe "server$n" >/dev/null || return; done
    for n in $(seq "$1"); do
        soon count $(($1 - 1)) 'in Cluster .Connected' ssh "server$n" gluster peer status
    done
}

bricks_of() { g volume info "$1" | awk '/^Brick[0-9]/ { print $2 }'; }

# online VOLUME: waits until all of a volume's processes are running.
online() { soon count 0 ' N +N/A' g volume status "$1"; }

# connected VOLUME N: waits until the mount /mnt/VOLUME is connected to N bricks.
connected() {
    links() { cat "/mnt/$1"/.meta/graphs/active/"$1"-client-*/private; }
    soon count "$2" '^connected ?= ?1' links "$1"
}

# volume NAME ARGUMENTS...: creates and starts a volume, and mounts it at /mnt/NAME.
volume() {
    g volume create "$@" >/dev/null && g volume start "$1" >/dev/null && online "$1" &&
        mkdir -p "/mnt/$1" && mount -t glusterfs "server1:/$1" "/mnt/$1" &&
        connected "$1" "$(bricks_of "$1" | wc -l)"
}

# kill_brick VOLUME BRICK
kill_brick() {
    local pid
    pid=$(g volume status "$1" "$2" | awk '/^Brick/ { print $NF }')
    kill -9 "$pid" && soon count 1 '^Brick.* N +N/A' g volume status "$1" "$2"
}

# healed VOLUME: starts heals until no brick has a pending entry.
healed() {
    try() {
        g volume heal "$1"
        count "$(bricks_of "$1" | wc -l)" '^Number of entries: 0' g volume heal "$1" info
    }
    soon try "$1"
}

# Stop and start only the management daemon of a server.
stop_glusterd() {
    if [ -d /run/terrarium ]; then ssh "$1" systemctl stop glusterd; return; fi
    ssh "$1" 'kill "$(cat /run/glusterd.pid)"'
    soon not ssh "$1" gluster volume list
}
start_glusterd() {
    if [ -d /run/terrarium ]; then ssh "$1" systemctl start glusterd; return; fi
    ssh "$1" glusterd -p /run/glusterd.pid
}

# files BRICK...: lists each brick's files with type, mode, owner and checksum.
files() {
    list() {
        cd "$1" || return
        find . -mindepth 1 -name .glusterfs\* -prune -o -printf '%P\n' | sort | while read -r f; do
            echo "  $f $(stat -c '%A %u:%g' "$f")" \
                $(if [ -L "$f" ]; then readlink "$f"; elif [ -f "$f" ]; then cksum <"$f"; fi)
        done
    }
    local brick
    for brick; do
        echo "$brick"
        ssh "${brick%%:*}" "$(declare -f list); list ${brick#*:}"
    done
}

# xattrs PATTERN PATH BRICK...: lists the matching extended attributes of PATH on each brick.
xattrs() {
    local brick
    for brick in "${@:3}"; do
        echo "$brick"
        ssh "${brick%%:*}" "cd ${brick#*:} && getfattr -d -m '$1' -e hex $2" | grep = | sort
    done
}

scratch=$(mktemp -d)
while IFS= read -r line <&9; do
    case $line in '' | '#'*) continue ;; esac
    printf '$ %s\n' "$line"
    eval "$line" >"$scratch/out" 2>"$scratch/err" </dev/null 9<&-
    code=$?
    awk '{ print "  " $0 }' "$scratch/out"
    awk '{ print "! " $0 }' "$scratch/err"
    [ $code = 0 ] || echo "[$code]"
    # A daemon may have kept these files open.
    rm "$scratch/out" "$scratch/err"
done 9<<<"$1"
echo '$ # end'
