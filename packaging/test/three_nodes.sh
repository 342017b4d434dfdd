#!/bin/sh
# usage: three_nodes.sh BIN DIRECTORY ROUND
#
# Three nodes pass a message from one to another. Each round also stores a retained message and a queued one in
# DIRECTORY, and reads those of the rounds before it, which other programs may have run.
set -eu
bin=$1 directory=$2 round=$3

start() {
    for n in 1 2 3; do
        "$bin/meshmq" start --config /dev/null --data-dir "$directory/$n" --set "node.name=n$n@127.0.0.1" \
            --set "listener.tcp.external=127.0.0.1:188$n" --set cluster.discovery=static \
            --set cluster.static.seeds=n1@127.0.0.1,n2@127.0.0.1,n3@127.0.0.1 &
    done
    wait
    for n in 1 2 3; do
        timeout 60 sh -c "until '$bin/meshmq_ctl' --data-dir '$directory/$n' status ready; do sleep 1; done"
    done
}
stop() {
    for n in 1 2 3; do "$bin/meshmq" stop --config /dev/null --data-dir "$directory/$n"; done
}
receive() {
    mosquitto_sub -h 127.0.0.1 -p 1883 -q 1 -W 30 "$@"
}
send() {
    mosquitto_pub -h 127.0.0.1 -p 1881 -q 1 "$@"
}

trap stop EXIT
start
if [ "$round" -gt 1 ]; then
    test "$(receive -c -i offline -t queued -C 1)" = "$((round - 1))"
fi
receive -c -i offline -t queued -E
receive -c -i reader -t "greeting/$round" -E
send -t "greeting/$round" -m "hello $round"
test "$(receive -c -i reader -t "greeting/$round" -C 1)" = "hello $round"
receive -i reader -t nothing -E
send -t queued -m "$round"
send -r -t "retained/$round" -m "$round"
# A restart moves the rows from the write-ahead log into table files.
stop
start
test "$(receive -t 'retained/+' -C "$round" | sort)" = "$(seq "$round")"
ls "$directory"/*/store/*.sst "$directory"/*/sessions/store/*.sst >/dev/null
echo "round $round: three nodes passed a message, and kept their data"
