#!/bin/bash
# Runs as the student: the README's example, the homework, and a saved world's whole life.
set -e
trap 'echo "failed: $BASH_COMMAND"' ERR
terrarium doctor | grep -v '^+'
test "$(timeout 120 terrarium run --nodes 3 -- redis-cli -h n1 SET x 5)" = OK
mkdir -p ~/homework
cd ~/homework
cp /guest/homework.sh .
timeout 400 terrarium run --world homework -- bash homework.sh
test "$(timeout 120 terrarium run --world homework -- cat /mnt/gv0/from-container)" = hello
terrarium worlds remove homework
test -z "$(terrarium worlds 2>/dev/null)"
echo passed
