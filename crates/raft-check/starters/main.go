// An empty Raft node. Save it as main.go, and check it with:
//
//	go build -o node main.go && raftarium check -- ./node
//
// Each line of standard input and output is a message. Print everything else with log.Println.
package main

import (
	"encoding/json"
	"log"
	"os"
	"time"
)

// Body has the fields of all messages. Add those of Figure 2 of the paper as pointers with `omitempty`, so that a
// message has only its own, and a 0 is still sent.
type Body struct {
	Type      string   `json:"type"`
	MsgID     int      `json:"msg_id"`
	InReplyTo int      `json:"in_reply_to,omitempty"`
	NodeID    string   `json:"node_id,omitempty"`
	NodeIDs   []string `json:"node_ids,omitempty"`
	Code      int      `json:"code,omitempty"`
	Key       *int     `json:"key,omitempty"`
	Value     *int     `json:"value,omitempty"`
}

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

type Node struct {
	id        string
	peers     []string
	lastMsgID int
	// Your state goes here: see "State" in Figure 2.
}

// onTick is called every 10 ms. Start elections and send heartbeats here.
func (n *Node) onTick(now time.Time) {
}

// onMessage is called for each message from a peer or a client.
func (n *Node) onMessage(message Message, now time.Time) {
	switch message.Body.Type {
	case "read", "write", "cas":
		n.reply(message, Body{Type: "error", Code: 10}) // not written yet
	default:
		log.Println("no handler for", message.Body.Type)
	}
}

// send returns the message's id, which a reply has as InReplyTo.
func (n *Node) send(dest string, body Body) int {
	n.lastMsgID++
	body.MsgID = n.lastMsgID
	if err := json.NewEncoder(os.Stdout).Encode(Message{n.id, dest, body}); err != nil {
		log.Fatal(err)
	}
	return body.MsgID
}

func (n *Node) reply(request Message, body Body) {
	body.InReplyTo = request.Body.MsgID
	n.send(request.Src, body)
}

func main() {
	messages := make(chan Message)
	go func() {
		for input := json.NewDecoder(os.Stdin); input.More(); {
			var message Message
			if err := input.Decode(&message); err != nil {
				log.Fatal(err)
			}
			messages <- message
		}
		os.Exit(0)
	}()

	init := <-messages
	node := &Node{id: init.Body.NodeID}
	for _, id := range init.Body.NodeIDs {
		if id != node.id {
			node.peers = append(node.peers, id)
		}
	}
	node.reply(init, Body{Type: "init_ok"})

	// Only this goroutine touches the node, so it needs no locks.
	ticks := time.Tick(10 * time.Millisecond)
	for {
		select {
		case <-ticks:
			node.onTick(time.Now())
		case message := <-messages:
			node.onMessage(message, time.Now())
		}
	}
}
