# The functions that the scripts in the release folders use. tests/compat.rs prepends this file.
# $T is the binary and $F is the release's fixture folder.

# ck NAME COMMANDS: one check. It passes if `bash -e` runs the commands successfully.
ck() {
  if timeout -k 1 90 bash -ec "$2" >"$CHECK_LOG" 2>&1 </dev/null; then
    echo "ok $1"
  else
    echo "FAIL $1: $(tail -n 5 "$CHECK_LOG" | tr '\n' ' ')"
  fi
}
CHECK_LOG=$PWD/check.log

# has PATTERN COMMAND...: the command succeeds and its output matches.
has() { local o; o=$("${@:2}" 2>&1) && grep -qE -- "$1" <<<"$o" || { echo "$o"; return 1; }; }
# says PATTERN COMMAND...: the output matches, whatever the exit code.
says() { local o; o=$("${@:2}" 2>&1) || true; grep -qE -- "$1" <<<"$o" || { echo "$o"; return 1; }; }
# is TEXT COMMAND...: the command succeeds and prints exactly this text.
is() { local o; o=$("${@:2}" 2>&1) || o="$o (exit $?)"; [ "$o" = "$1" ] || { echo "got: $o"; return 1; }; }
# no COMMAND...: the command fails.
no() { if "$@"; then echo "did not fail: $*"; return 1; fi; }
# code N COMMAND...: the command exits with this code.
code() { local c=0; "${@:2}" || c=$?; [ $c = "$1" ] || { echo "exit $c, not $1"; return 1; }; }
# soon COMMAND...: the command succeeds eventually.
soon() { local i; for i in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; "$@"; }
st() { lab status --json | jq -e "$1"; }
g() { gluster --mode=script "$@"; }
r() { redis-cli -h n1 "$@"; }
export -f no has says is code soon st g r
