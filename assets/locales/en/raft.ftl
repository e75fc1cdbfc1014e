# Raft nodes and redis-cli.

redis-cli = Send a command to a Raft node: redis-cli -h n1 SET x 5
redis-cli-host = Name or address of the node
redis-cli-port = Client port of the node
redis-cli-repeat = Send the command N times; -1 repeats it forever
redis-cli-interval = Seconds to wait between repetitions
redis-cli-errors = Exit with status 1 if the reply is an error
redis-cli-raw = Print replies without type annotations, even on a terminal
redis-cli-no_raw = Print replies with type annotations, even into a pipe
redis-cli-help = Show this help
redis-cli-words = Command to send [default: read one command per line from standard input]
redis-cli-connect = Could not connect to { $node }: { $why }
redis-cli-nodes = the nodes are named n1, n2, …; try `redis-cli -h n1 PING`
redis-cli-closed = { $node } closed the connection without replying: { $why }
redis-cli-quote = Invalid argument(s): a quote is not closed
redis-cli-seconds = expected a number of seconds, such as 0.5
redis-cli-resp3 = this redis-cli supports only RESP2; use `HELLO 2`, or a client library for RESP3

raft-no-leader = CLUSTERDOWN no leader was elected in time; check that a majority of the nodes are running and connected
raft-unconfirmed = CLUSTERDOWN the last known leader, { $name }, did not confirm the write in time; it may or may not be applied later
raft-no-answer = CLUSTERDOWN the last known leader, { $name }, did not answer in time; try again
raft-bad-peer = expected NAME=ADDRESS:PORT, such as n2=127.0.0.2:7400
raft-bad-speed = expected a speed between 0.001 and 1
raft-listen = cannot listen on { $address }: { $why }; check whether another node is using that address
raft-bad-snapshot = the snapshot at index { $index } cannot be read ({ $why }); move the node's data folder away to start with an empty log
raft-rules-file = cannot read the safety rules in { $path }: { $why }; remove the file to switch all rules on
raft-data-in-use = { $path } is in use; check whether this node is already running
raft-data-missing = { $path } does not contain a Raft log
raft-data-owner = { $path } belongs to node { $owner }; give each node its own folder
raft-data-io = cannot access the Raft log in { $path }: { $why }
raft-data-damaged = { $path } is damaged; restore it from a backup, or move it away to start this node with an empty log. The file was not changed.
raft-data-migrated = converted { $path } to the current format; the original is kept as { $backup }
raft-data-unused = { $path } is from an earlier release and is not used, because raft.wal has a different log. To use the older log, stop all nodes and move each node's raft.wal away.

help-node-examples =
    Start three nodes, each in its own terminal:
      terrarium node --name n1 --bind 127.0.0.1 --data /tmp/n1 \
        --peer n2=127.0.0.2:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n2 --bind 127.0.0.2 --data /tmp/n2 \
        --peer n1=127.0.0.1:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n3 --bind 127.0.0.3 --data /tmp/n3 \
        --peer n1=127.0.0.1:7400 --peer n2=127.0.0.2:7400
    Then run: redis-cli -h 127.0.0.1 SET x 5
