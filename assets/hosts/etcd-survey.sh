# Prints the state of this server's etcd member, one fact per line. The caller sets `identity`,
# `segment` and `offset` to the position up to which it has already read the write-ahead log.

if pid=$(pgrep --oldest --runstates DRSTt -x etcd); then
    read -r _ _ state _ <"/proc/$pid/stat"
    echo "process $pid $state"
    if [ "$state" != T ]; then
        # The variable raft.status includes the role and the vote, which the status API lacks.
        timeout 2 bash -c 'exec 3<>/dev/tcp/127.0.0.1/23790 &&
            printf "GET /debug/vars HTTP/1.0\r\n\r\n" >&3 && grep "^\"raft.status\": " <&3' ||
            echo "endpoint $(etcdctl --command-timeout 1s endpoint status -w json)"
    fi
fi

# The log is read after the status, so it includes every entry that the status calls committed.
cd /var/lib/etcd/lab/member/wal || exit 0
current=$(stat -c %i.%W .)
[ "$current" = "$identity" ] || segment=0 offset=0
for file in *.wal; do newest=$((16#${file%%-*})); done
echo "log $current $newest"
# A segment is filled with zeros in advance, so zeros at the offset mean that nothing is new.
for file in "$(printf %016x "$segment")"-*.wal; do
    if [ -e "$file" ] && ! cmp -s -n 8 -i "$offset:0" "$file" /dev/zero; then
        echo "data $(tail -c "+$((offset + 1))" "$file" | head -c 2M | gzip -1 | base64 -w 0)"
    fi
done
