# Raft nodes and redis-cli.

redis-cli = Ask a Raft node: redis-cli -h n1 SET x 5
redis-cli-host = The node
redis-cli-port = Its client port
redis-cli-repeat = Do it so many times
redis-cli-interval = Seconds between two times
redis-cli-errors = End with 1 where the node refuses
redis-cli-raw = Answers as they are, also on a terminal
redis-cli-no_raw = Answers with their kind, also into a pipe
redis-cli-help = Show this help
redis-cli-words = What to ask; nothing: one request a line
redis-cli-connect = Could not connect to { $node }: { $why }
redis-cli-nodes = the nodes are n1, n2 …: redis-cli -h n1 PING
redis-cli-closed = { $node } closed the connection without an answer: { $why }
redis-cli-quote = Invalid argument(s): a quote is not closed

help-node-examples =
    Three nodes, each in a terminal of its own:
      terrarium node --name n1 --bind 127.0.0.1 --data /tmp/n1 \
        --peer n2=127.0.0.2:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n2 --bind 127.0.0.2 --data /tmp/n2 \
        --peer n1=127.0.0.1:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n3 --bind 127.0.0.3 --data /tmp/n3 \
        --peer n1=127.0.0.1:7400 --peer n2=127.0.0.2:7400
    and then: redis-cli -h 127.0.0.1 SET x 5
