#!/bin/bash
# Plays drbdsetup for actions. Prints <dir>/state for any resource, and logs each change to <dir>/commands.
# A command fails while <dir>/<command>.fails exists, and hangs while <dir>/<command>.<resource>.hangs does.
dir=$1
shift
case $1 in
    events2)
        sed "s/name:R /name:${*: -1} /" "$dir/state"
        exit
        ;;
    get-gi)
        echo 2919219B4343DDFA:3AD43751975F1AC6:0000000000000000:0000000000000000:1:1:0:0:0:0:0:0:0:0:0:1
        exit
        ;;
esac
echo "$*" >>"$dir/commands"
while [ -e "$dir/$1.$2.hangs" ]; do sleep 0.1; done
if [ -e "$dir/$1.fails" ]; then
    echo "$2: State change failed: (-12) Device is held open by someone" >&2
    exit 11
fi
exit 0
