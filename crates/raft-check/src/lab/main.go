// Runs one node of a lab solution, with a register as its service. It speaks Maelstrom's protocol.
//
// The types of the persister and of ApplyMsg have moved between the years, so they are found by reflection.
package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"

	"LAB/labrpc"
	raft "LAB/raft"
)

type Body = labrpc.Body

type Message struct {
	Src  string
	Body Body
}

type Raft interface {
	Start(command interface{}) (int, int, bool)
}

type Service struct {
	raft      reflect.Value
	persister reflect.Value
	// Only the goroutine that applies commands uses these. As in the lab's tester, it also calls Snapshot.
	value     interface{}
	applied   int
	snapshots chan Message

	mutex sync.Mutex
	// The clients that wait, by their commands.
	waiting map[string]Message
}

func reply(request Message, body Body) {
	body["in_reply_to"] = request.Body["msg_id"]
	labrpc.Send(request.Src, body, nil)
}

// call calls the first of these methods that exists.
func call(receiver reflect.Value, names string, arguments ...interface{}) []reflect.Value {
	for _, name := range strings.Fields(names) {
		if method := receiver.MethodByName(name); method.IsValid() {
			values := []reflect.Value{}
			for _, argument := range arguments {
				values = append(values, reflect.ValueOf(argument))
			}
			return method.Call(values)
		}
	}
	return nil
}

func start(init Message) *Service {
	labrpc.ID = init.Body["node_id"].(string)
	ends, me := []*labrpc.ClientEnd{}, 0
	for i, id := range init.Body["node_ids"].([]interface{}) {
		ends = append(ends, labrpc.EndOf(id.(string)))
		if id == labrpc.ID {
			me = i
		}
	}
	makeRaft := reflect.ValueOf(raft.Make)
	s := &Service{
		persister: reflect.New(makeRaft.Type().In(2).Elem()),
		snapshots: make(chan Message, 1),
		waiting:   map[string]Message{},
	}
	if state, ok := init.Body["state"].([]interface{}); ok {
		raftState, _ := base64.StdEncoding.DecodeString(fmt.Sprint(state[0]))
		snapshot, _ := base64.StdEncoding.DecodeString(fmt.Sprint(state[1]))
		call(s.persister, "Save SaveStateAndSnapshot", raftState, snapshot)
		_ = json.Unmarshal(snapshot, &s.value)
	}
	reply(init, Body{"type": "init_ok", "supports": []string{"restart", "snapshot", "applied", "lost"}})
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	s.raft = makeRaft.Call([]reflect.Value{reflect.ValueOf(ends), reflect.ValueOf(me), s.persister, applyCh})[0]
	s.raft = reflect.ValueOf(s.raft.Interface())
	go s.applyAll(applyCh)
	return s
}

func (s *Service) applyAll(applyCh reflect.Value) {
	cases := []reflect.SelectCase{
		{Dir: reflect.SelectRecv, Chan: applyCh},
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.snapshots)},
	}
	for {
		chosen, message, isOpen := reflect.Select(cases)
		if !isOpen {
			return
		} else if chosen == 0 {
			s.apply(message)
		} else {
			data, _ := json.Marshal(s.value)
			call(s.raft, "Snapshot", s.applied, data)
			reply(message.Interface().(Message), Body{"type": "take_snapshot_ok"})
		}
	}
}

func (s *Service) apply(message reflect.Value) {
	field := message.FieldByName
	if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
		index, data := int(field("SnapshotIndex").Int()), field("Snapshot").Bytes()
		// Labs before 2023 let Raft decide whether the service takes the snapshot.
		decision := call(s.raft, "CondInstallSnapshot", int(field("SnapshotTerm").Int()), index, data)
		if decision == nil || decision[0].Bool() {
			_ = json.Unmarshal(data, &s.value)
			s.applied = index
			labrpc.Send("c0", Body{"type": "restored", "index": index}, nil)
		}
		return
	}
	if !field("CommandValid").Bool() {
		return
	}
	s.applied = int(field("CommandIndex").Int())
	command, _ := field("Command").Interface().(string)
	answer, report := Body{"type": "read_ok", "value": s.value}, Body{"type": "applied", "index": s.applied}
	var value int
	if _, err := fmt.Sscanf(command, "x=%d", &value); err == nil {
		s.value, report["value"], answer = value, value, Body{"type": "write_ok"}
	}
	labrpc.Send("c0", report, nil)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if request, ok := s.waiting[command]; ok {
		delete(s.waiting, command)
		reply(request, answer)
	}
}

func (s *Service) submit(request Message, command string) {
	s.mutex.Lock()
	s.waiting[command] = request
	s.mutex.Unlock()
	if _, _, isLeader := s.raft.Interface().(Raft).Start(command); !isLeader {
		reply(request, Body{"type": "error", "code": 11, "text": "not the leader"})
	}
}

func (s *Service) handle(message Message) {
	kind := fmt.Sprint(message.Body["type"])
	switch kind {
	case "write":
		s.submit(message, fmt.Sprint("x=", message.Body["value"]))
	case "read":
		s.submit(message, "read by "+message.Src)
	case "take_snapshot":
		s.snapshots <- message
	case "crash":
		var state interface{}
		persister := s.persister
		if copied := call(persister, "Copy Checkpoint"); copied != nil {
			persister = copied[0]
		}
		if raftState := call(persister, "ReadRaftState")[0].Bytes(); len(raftState) > 0 {
			snapshot := call(persister, "ReadSnapshot")[0].Bytes()
			state = []string{base64.StdEncoding.EncodeToString(raftState), base64.StdEncoding.EncodeToString(snapshot)}
		}
		reply(message, Body{"type": "crash_ok", "state": state})
	default:
		method := s.raft.MethodByName(kind[strings.LastIndex(kind, ".")+1:])
		if !method.IsValid() {
			panic("Raft has no method for the call " + kind)
		}
		argsType := method.Type().In(0)
		args, result := reflect.New(argsType), reflect.New(method.Type().In(1).Elem())
		if argsType.Kind() == reflect.Ptr {
			args = reflect.New(argsType.Elem())
		}
		labrpc.Decode(message.Body, args.Interface())
		if argsType.Kind() != reflect.Ptr {
			args = args.Elem()
		}
		method.Call([]reflect.Value{args, result})
		reply(message, labrpc.Encode(kind+"Reply", result.Interface()))
	}
}

func main() {
	var service *Service
	input := json.NewDecoder(os.Stdin)
	input.UseNumber()
	for {
		var message Message
		if input.Decode(&message) != nil {
			return
		}
		if message.Body["type"] == "init" {
			service = start(message)
		} else if message.Body["in_reply_to"] != nil {
			labrpc.Deliver(message.Body)
		} else {
			go service.handle(message)
		}
	}
}
