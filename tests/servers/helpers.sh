# Assertions and set-up for the server tests.
set -eE
trap 'echo "failed: $BASH_COMMAND" >&2' ERR

# is TEXT COMMAND...: the command succeeds and prints exactly TEXT.
is() {
    local actual
    actual=$("${@:2}") && [ "$actual" = "$1" ] || { echo "${*:2}: got '$actual', not '$1'"; return 1; }
}

# prints PATTERN COMMAND...: the output or the errors of the command match PATTERN.
prints() {
    local actual
    actual=$("${@:2}" 2>&1) || true
    grep -qE -- "$1" <<<"$actual" || { echo "${*:2}: got '$actual', not /$1/"; return 1; }
}

fails() { ! "$@" || { echo "$*: succeeded"; return 1; }; }

# Repeats a command until it succeeds, for at most a minute.
eventually() {
    local deadline=$((SECONDS + 60))
    until "$@" >/dev/null 2>&1; do
        ((SECONDS < deadline)) || { "$@"; return; }
        sleep 0.05
    done
}

g() { gluster --mode=script "$@"; }

# Creates the volume v with a replica on each of three servers, and mounts it at /mnt/v.
replicated_volume() {
    g peer probe server2
    g peer probe server3
    g volume create v replica 3 server{1,2,3}:/data/v
    g volume start v
    mkdir /mnt/v
    mount -t glusterfs server1:/v /mnt/v
}
