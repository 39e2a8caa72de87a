// Applies each command at once, behind the interface of MIT's lab. It is no Raft: it shows how it is called.
package raft

import (
	"bytes"
	"encoding/gob"
	"sync"

	"6.5840/labrpc"
)

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   interface{}
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

type Install struct {
	LastIncludedIndex int
	Command           interface{}
	Data              []byte
}

type Raft struct {
	sync.Mutex
	peer    *labrpc.ClientEnd
	applyCh chan ApplyMsg
	index   int
	last    int
}

func (r *Raft) GetState() (int, bool) { return 7, true }

type Command interface{}

func (r *Raft) Start(command Command) (int, int, bool) {
	r.Lock()
	defer r.Unlock()
	r.index, r.last = r.index+1, command.(int)
	r.applyCh <- ApplyMsg{CommandValid: true, Command: command, CommandIndex: r.index}
	return r.index, 7, true
}

func (r *Raft) Snapshot(index int, data []byte) {
	go r.peer.Call("Raft.Install", &Install{index, r.last, data}, &Install{})
}

func (r *Raft) Install(args *Install, _ *Install) {
	r.Lock()
	defer r.Unlock()
	// Some solutions take the index from the snapshot itself.
	if gob.NewDecoder(bytes.NewReader(args.Data)).Decode(&r.index) != nil {
		r.index = args.LastIncludedIndex
	}
	r.applyCh <- ApplyMsg{SnapshotValid: true}
	r.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: r.index}
}

func Make(peers []*labrpc.ClientEnd, _ int, _ *Persister, applyCh chan ApplyMsg) *Raft {
	return &Raft{peer: peers[0], applyCh: applyCh}
}
