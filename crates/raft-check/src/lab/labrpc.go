// Replaces Call in the lab's network: a call becomes a line of JSON on standard output.

package labrpc

import (
	"bytes"
	"encoding/base64"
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
	if output.Encode(Body{"src": ID, "dest": dest, "body": body}) != nil {
		os.Exit(0)
	}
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

// Encode returns the exported fields of a struct as the body of a message.
func Encode(kind string, value interface{}) Body {
	copied := reflect.New(reflect.Indirect(reflect.ValueOf(value)).Type())
	body := Body{}
	// gob rejects a struct without fields, which a lab in its first stage may have.
	if copied.Elem().Kind() == reflect.Struct && copied.Elem().NumField() > 0 {
		copyByGob(value, copied.Interface())
		checkValue(reflect.ValueOf(value))
		body = toJSON(copied).(Body)
	}
	body["type"] = kind
	return body
}

func Decode(body Body, pointer interface{}) {
	value := reflect.New(reflect.TypeOf(pointer).Elem())
	if value.Elem().Kind() == reflect.Struct && value.Elem().NumField() > 0 {
		fromJSON(body, value.Elem())
		copyByGob(value.Interface(), pointer)
	}
}

// boxed lets gob keep the type of a value in an interface, which JSON would lose.
type boxed struct {
	Value interface{}
}

func isBytes(value reflect.Value) bool {
	return value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8
}

func toJSON(value reflect.Value) interface{} {
	switch value.Kind() {
	case reflect.Ptr:
		if value.IsNil() {
			return nil
		}
		return toJSON(value.Elem())
	case reflect.Interface:
		switch value.Interface().(type) {
		case nil, int, string:
			return value.Interface()
		}
		var buffer bytes.Buffer
		if err := labgob.NewEncoder(&buffer).Encode(boxed{value.Interface()}); err != nil {
			panic(err)
		}
		return []interface{}{fmt.Sprintf("%T", value.Interface()), buffer.Bytes()}
	case reflect.Struct:
		if _, isTime := value.Interface().(time.Time); isTime {
			return value.Interface()
		}
		body := Body{}
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); field.PkgPath == "" {
				body[field.Name] = toJSON(value.Field(i))
			}
		}
		return body
	case reflect.Slice:
		if isBytes(value) {
			return base64.StdEncoding.EncodeToString(value.Bytes())
		}
		items := []interface{}{}
		for i := 0; i < value.Len(); i++ {
			items = append(items, toJSON(value.Index(i)))
		}
		return items
	}
	return value.Interface()
}

func fromJSON(source interface{}, value reflect.Value) {
	items, isList := source.([]interface{})
	body, isBody := source.(Body)
	number, isNumber := source.(json.Number)
	switch {
	case source == nil:
	case value.Kind() == reflect.Ptr:
		value.Set(reflect.New(value.Type().Elem()))
		fromJSON(source, value.Elem())
	case value.Kind() == reflect.Interface && isNumber:
		command, _ := number.Int64()
		value.Set(reflect.ValueOf(int(command)))
	case value.Kind() == reflect.Interface && isList:
		var box boxed
		data, _ := base64.StdEncoding.DecodeString(items[1].(string))
		if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(&box); err != nil {
			panic(err)
		}
		value.Set(reflect.ValueOf(box.Value))
	case value.Kind() == reflect.Struct && isBody:
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); field.PkgPath == "" {
				fromJSON(body[field.Name], value.Field(i))
			}
		}
	case value.Kind() == reflect.Slice && isList:
		value.Set(reflect.MakeSlice(value.Type(), len(items), len(items)))
		for i, item := range items {
			fromJSON(item, value.Index(i))
		}
	default:
		// A number that does not fit, such as -1 for an unsigned field, stays 0.
		text, _ := json.Marshal(source)
		_ = json.Unmarshal(text, value.Addr().Interface())
	}
}
