// A starter for a Raft node. Test it with: go build -o node && terrarium raft test -- ./node
//
// Write Raft in the methods at the top. These are the messages and their fields:
//
//   request_vote        term, candidate_id, last_log_index, last_log_term
//   request_vote_res    term, vote_granted
//   append_entries      term, leader_id, prev_log_index, prev_log_term, entries, leader_commit
//   append_entries_res  term, success, match_index (prev_log_index plus the number of entries)
//   write               key, value     -> write_ok
//   read                key            -> read_ok with value, or error 20 (no such key)
//   cas                 key, from, to  -> cas_ok, error 20, or error 22 (the value is not `from`)
//
// An entry is {"term": 1, "op": the client's request with "client" added}. The first entry has
// index 1. A node that is not the leader answers clients with error 11. See docs/own-node.md.
//
// To keep runs repeatable, use node.Now and node.Random, start no goroutines, and do not let the
// iteration order of a map decide what you send. Print debugging output with the log package.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"path/filepath"
	"time"
)

// Body is the body of a message. JSON numbers are float64.
type Body = map[string]any

type Raft struct {
	node *Node
	term int
}

// NewRaft starts or restarts the node. saved is the JSON of your last node.Save, or "null".
func NewRaft(node *Node, saved json.RawMessage) *Raft {
	return &Raft{node: node}
}

// OnTick runs every few milliseconds. Compare node.Now with your deadlines here.
func (r *Raft) OnTick() {}

// OnMessage handles a message from a peer or a client. Start with request_vote.
func (r *Raft) OnMessage(src string, body Body) {
	switch body["type"] {
	case "read", "write", "cas":
		r.node.Reply(src, body, Body{"type": "error", "code": 11, "text": "not the leader"})
	}
}

// The rest of this file is the message loop. You do not need to change it.

// Node is the node's identity, network, clock, randomness and disk.
type Node struct {
	ID        string
	Peers     []string
	Now       int64 // Milliseconds.
	Random    *rand.Rand
	simulated bool
	file      string
	nextID    int
}

var out = bufio.NewWriter(os.Stdout)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Send sends a message and returns its msg_id.
func (n *Node) Send(dest string, body Body) int {
	n.nextID++
	body["msg_id"] = n.nextID
	check(json.NewEncoder(out).Encode(Body{"src": n.ID, "dest": dest, "body": body}))
	return n.nextID
}

func (n *Node) Reply(dest string, request, body Body) {
	body["in_reply_to"] = request["msg_id"]
	n.Send(dest, body)
}

// Save stores a value as JSON, which survives a restart.
func (n *Node) Save(state any) {
	if n.simulated {
		n.Send("harness", Body{"type": "save", "data": state})
	} else if n.file != "" {
		data, err := json.Marshal(state)
		check(err)
		check(os.WriteFile(n.file+".new", data, 0o600))
		check(os.Rename(n.file+".new", n.file))
	}
}

func start(line []byte) (*Node, json.RawMessage) {
	var message struct {
		Body struct {
			ID            string   `json:"node_id"`
			IDs           []string `json:"node_ids"`
			DataDir       string   `json:"data_dir"`
			Deterministic *struct {
				Seed, Now int64
				Disk      json.RawMessage
			}
		}
	}
	check(json.Unmarshal(line, &message))
	init := message.Body
	node := &Node{ID: init.ID, Random: rand.New(rand.NewSource(time.Now().UnixNano()))}
	for _, id := range init.IDs {
		if id != init.ID {
			node.Peers = append(node.Peers, id)
		}
	}
	if simulation := init.Deterministic; simulation != nil {
		node.simulated, node.Now = true, simulation.Now
		node.Random.Seed(simulation.Seed)
		return node, simulation.Disk
	}
	if init.DataDir != "" {
		node.file = filepath.Join(init.DataDir, "state.json")
	}
	if saved, err := os.ReadFile(node.file); err == nil {
		return node, saved
	}
	return node, json.RawMessage("null")
}

func main() {
	lines := make(chan []byte)
	go func() {
		input := bufio.NewReader(os.Stdin)
		for {
			line, err := input.ReadBytes('\n')
			if err != nil {
				os.Exit(0)
			}
			lines <- line
		}
	}()
	var raft *Raft
	var ticks <-chan time.Time
	started := time.Now()
	for {
		select {
		case <-ticks:
			raft.node.Now = time.Since(started).Milliseconds()
			raft.OnTick()
		case line := <-lines:
			var message struct {
				Src  string
				Body Body
			}
			check(json.Unmarshal(line, &message))
			switch {
			case message.Body["type"] == "init":
				node, saved := start(line)
				node.Reply(message.Src, message.Body,
					Body{"type": "init_ok", "dialect": "standard", "deterministic": node.simulated})
				raft, started = NewRaft(node, saved), time.Now()
				if !node.simulated {
					ticks = time.Tick(10 * time.Millisecond)
				}
			case raft == nil:
				continue
			case message.Body["type"] == "tick":
				raft.node.Now = int64(message.Body["now"].(float64))
				raft.OnTick()
			default:
				raft.OnMessage(message.Src, message.Body)
			}
			if raft.node.simulated {
				raft.node.Send("harness", Body{"type": "done"})
			}
		}
		check(out.Flush())
	}
}
