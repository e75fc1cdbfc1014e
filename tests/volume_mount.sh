# Starts the bricks b0, b1, … and the mounts a and b for a test in volume_mount.rs.
set -e
mount --make-rprivate /
export TERRARIUM_KEEPER=/nonexistent

is() { [ "$2" = "$3" ] || { echo "$1: got '$2', expected '$3'" >&2; exit 1; }; }
no() { if "$@" 2>err; then echo "succeeded, but should fail: $*" >&2; exit 1; fi; }
soon() {
    local deadline=$((SECONDS + 60))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $deadline ] || { echo "timed out: $*" >&2; exit 1; }
        sleep .1
    done
}

brick() {
    "$TERRARIUM" glusterfsd -s $HOST --brick-name $PWD/b$1 --brick-port ${PORTS[$1]} \
        --volume-file v.json &
    PID[$1]=$!
}
kill_brick() { kill -9 ${PID[$1]}; wait ${PID[$1]} 2>/dev/null || true; }
mnt() { mkdir -p $1; "$TERRARIUM" glusterfs --volume-file $PWD/v.json "${@:2}" $PWD/$1; }
healer() {
    "$TERRARIUM" glusterfs --process-name glustershd --machine $HOST --volume-file $PWD/v.json &
    HEALER=$!
}

# connected MOUNT N: succeeds if the mount is connected to brick N.
connected() { grep -q 'connected = 1' $1/.meta/graphs/active/gv0-client-$2/private; }
healed() { [ -z "$(find b?/.glusterfs/indices/xattrop -type f ! -name 'xattrop-*')" ]; }
attribute() { getfattr --only-values --absolute-names -n "$@"; }

# edit SED-ARGUMENTS: changes the volume definition and gives it a new version.
VERSION=1
edit() { sed -i -e "s/\"version\": .*,/\"version\": $((++VERSION)),/" "$@" v.json; }
option() { edit -e "s/\"options\": \[/&[\"$1\", \"$2\"],/; s/\],\]/]]/"; }

clean_up() { umount -l a b s 2>/dev/null || true; kill -9 ${PID[@]} $HEALER 2>/dev/null || true; }
trap clean_up EXIT
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
PID=(); HEALER=; read -ra PORTS <<< "$PORTS"
for i in ${!PORTS[@]}; do mkdir b$i; brick $i; done
for i in ${!PORTS[@]}; do soon bash -c "echo > /dev/tcp/$HOST/${PORTS[$i]}"; done
mnt a; mnt b
