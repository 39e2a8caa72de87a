// A Raft with elections alone, behind the interface of MIT's lab. It is no solution: courses forbid publishing one.
package raft

import (
	"fmt"
	"math/rand"
	"sync"
	"time"

	"6.5840/labrpc"
	// more imports
)

type Ballot struct{ Term, Candidate, LastLogIndex, LastLogTerm int }
type Heartbeat struct{ Term, Leader int }
type Vote struct {
	Term        int
	VoteGranted bool
}
type Answer struct {
	Term    int
	Success bool
}

type Raft struct {
	sync.Mutex
	peers          []*labrpc.ClientEnd
	me, term, vote int
	votes          int
	due            time.Time
}

func (r *Raft) Start(interface{}) (int, int, bool) { return 0, 0, false }

func (r *Raft) leads() bool { return 2*r.votes > len(r.peers) }

func (r *Raft) wait() {
	r.due = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (r *Raft) see(term int) {
	if term > r.term {
		r.term, r.vote, r.votes = term, -1, 0
	}
}

func (r *Raft) RequestVote(ballot *Ballot, vote *Vote) {
	r.Lock()
	defer r.Unlock()
	r.see(ballot.Term)
	isFree := r.vote == -1 || r.vote == ballot.Candidate
	*vote = Vote{r.term, isFree && ballot.Term == r.term}
	if vote.VoteGranted {
		fmt.Println("voting for", ballot.Candidate)
		r.vote = ballot.Candidate
		r.wait()
	}
}

func (r *Raft) AppendEntries(heartbeat *Heartbeat, answer *Answer) {
	r.Lock()
	defer r.Unlock()
	r.see(heartbeat.Term)
	*answer = Answer{r.term, heartbeat.Term == r.term}
	if answer.Success {
		r.votes = 0
		r.wait()
	}
}

func (r *Raft) ask(peer *labrpc.ClientEnd, term int, leads bool) {
	var vote Vote
	var answer Answer
	if leads {
		peer.Call("Raft.AppendEntries", &Heartbeat{term, r.me}, &answer)
	} else {
		// Repeating a request is no new election.
		for try := 0; try < 6 && !peer.Call("Raft.RequestVote", &Ballot{term, r.me, 0, 0}, &vote); try++ {
		}
	}
	r.Lock()
	defer r.Unlock()
	r.see(vote.Term + answer.Term)
	if vote.VoteGranted && term == r.term && r.votes > 0 {
		r.votes++
	}
}

func (r *Raft) tick() {
	r.Lock()
	defer r.Unlock()
	if !r.leads() {
		if time.Now().Before(r.due) {
			return
		}
		r.term, r.vote, r.votes = r.term+1, r.me, 1
	}
	r.wait()
	for number, peer := range r.peers {
		if number != r.me {
			go r.ask(peer, r.term, r.leads())
		}
	}
}

func Make(peers []*labrpc.ClientEnd, me int, _ *Persister, _ chan ApplyMsg) *Raft {
	rand.Seed(time.Now().UnixNano())
	r := &Raft{peers: peers, me: me, vote: -1}
	r.wait()
	go func() {
		for range time.Tick(40 * time.Millisecond) {
			r.tick()
		}
	}()
	return r
}

type ApplyMsg struct{ CommandValid bool }
