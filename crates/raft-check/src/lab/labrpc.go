// Replaces Call in the lab's network: a call becomes a line of JSON on standard output.

package labrpc

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"sync"
	"time"

	"LAB/labgob"
)

type Body = map[string]interface{}

var (
	// ID is the name of this node.
	ID      string
	stdout  = os.Stdout
	output  = json.NewEncoder(stdout)
	mutex   sync.Mutex
	waiting = map[string]chan Body{}
	// Ids differ after a restart, so that a late reply cannot reach a new call. They are far from all commands.
	lastID = 100000000 + int(time.Now().UnixNano()/1e4%1e9)
)

// A solution may print whatever it likes, so standard output is kept for messages.
func init() {
	os.Stdout = os.Stderr
}

// Send writes a message. If answers is not nil, it gets the reply.
func Send(dest string, body Body, answers chan Body) {
	mutex.Lock()
	defer mutex.Unlock()
	lastID++
	body["msg_id"] = lastID
	if answers != nil {
		waiting[fmt.Sprint(lastID)] = answers
	}
	if err := output.Encode(Body{"src": ID, "dest": dest, "body": body}); err != nil {
		panic(fmt.Sprint("the checker's adapter cannot write a message: ", err))
	}
}

// endCheck has the checker show a reason to the user, and stop.
func endCheck(format string, arguments ...interface{}) {
	mutex.Lock()
	fmt.Fprintf(stdout, "cannot check: "+format+"\n", arguments...)
	os.Exit(1)
}

// Deliver passes a reply to the call that waits for it.
func Deliver(body Body) {
	mutex.Lock()
	defer mutex.Unlock()
	id := fmt.Sprint(body["in_reply_to"])
	if answers := waiting[id]; answers != nil {
		delete(waiting, id)
		answers <- body
	}
}

func EndOf(id string) *ClientEnd {
	return &ClientEnd{endname: id}
}

func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	answers := make(chan Body, 1)
	Send(e.endname.(string), Encode(method, args), answers)
	select {
	case body := <-answers:
		if body["type"] != "lost" {
			Decode(body, reply)
			return true
		}
		time.Sleep(30 * time.Millisecond)
	case <-time.After(30 * time.Second):
	}
	return false
}

// copyByGob copies a value as the lab's network does: without private fields, and with nil for an empty slice.
func copyByGob(from interface{}, to interface{}) {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(from); err != nil {
		checkType(reflect.TypeOf(from), map[reflect.Type]bool{})
		panic(err)
	}
	if err := labgob.NewDecoder(&buffer).Decode(to); err != nil {
		panic(err)
	}
}

// blank returns a pointer to a new value of the type behind any number of pointers.
func blank(value interface{}) reflect.Value {
	kind := reflect.TypeOf(value)
	for kind.Kind() == reflect.Ptr {
		kind = kind.Elem()
	}
	return reflect.New(kind)
}

// Encode returns a value as the body of a message. It ends the check if the receiver would not get what gob carries.
func Encode(kind string, value interface{}) Body {
	sent, received := blank(value), blank(value)
	copyByGob(value, sent.Interface())
	checkValue(reflect.ValueOf(value))
	written := toJSON(sent.Elem())
	if !hasFields(sent.Elem()) {
		written = Body{"Value": written}
	}
	var body Body
	text, _ := json.Marshal(written)
	input := json.NewDecoder(bytes.NewReader(text))
	input.UseNumber()
	if input.Decode(&body) == nil {
		Decode(body, received.Interface())
	}
	if body == nil || !reflect.DeepEqual(sent.Interface(), received.Interface()) {
		cannotCarry(sent.Elem().Type())
	}
	body["type"] = kind
	return body
}

func Decode(body Body, pointer interface{}) {
	value := blank(pointer)
	if hasFields(value.Elem()) {
		fromJSON(body, value.Elem())
	} else {
		fromJSON(body["Value"], value.Elem())
	}
	copyByGob(value.Interface(), pointer)
}
