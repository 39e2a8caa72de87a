// Translates the values in RPCs to JSON that the checker can read, and back.

package labrpc

import (
	"bytes"
	"encoding"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
)

func cannotCarry(kind reflect.Type) {
	endCheck("the checker cannot send a %v unchanged. That is a limit of the checker, not a bug in your Raft. "+
		"Use plainer types in that RPC for the check", kind)
}

func hasOwnEncoding(kind reflect.Type) bool {
	switch reflect.New(kind).Interface().(type) {
	case gob.GobEncoder, encoding.BinaryMarshaler:
		return true
	}
	return false
}

func hasFields(value reflect.Value) bool {
	return value.Kind() == reflect.Struct && !hasOwnEncoding(value.Type())
}

// hasItems is false for a slice of bytes, which JSON writes as a string.
func hasItems(value reflect.Value) bool {
	isList := value.Kind() == reflect.Array || value.Kind() == reflect.Slice && value.Type().Elem().Kind() != reflect.Uint8
	return isList && !hasOwnEncoding(value.Type())
}

func isSent(field reflect.StructField) bool {
	return field.IsExported() && field.Type.Kind() != reflect.Chan && field.Type.Kind() != reflect.Func
}

// survivesJSON is false for an interface unless it holds nothing, an int or a string: JSON loses other types.
func survivesJSON(value reflect.Value) bool {
	if value.Kind() == reflect.Interface {
		switch value.Interface().(type) {
		case nil, int:
			return true
		case string:
		default:
			return false
		}
	}
	read := reflect.New(value.Type())
	text, err := json.Marshal(value.Interface())
	return err == nil && json.Unmarshal(text, read.Interface()) == nil &&
		reflect.DeepEqual(value.Interface(), read.Elem().Interface())
}

// toJSON writes a value that JSON would change as a list of its type and its gob.
func toJSON(value reflect.Value) interface{} {
	switch {
	case (value.Kind() == reflect.Ptr || value.Kind() == reflect.Map) && value.IsNil():
		return nil
	case value.Kind() == reflect.Ptr:
		return toJSON(value.Elem())
	case hasFields(value):
		body := Body{}
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); isSent(field) {
				body[field.Name] = toJSON(value.Field(i))
			}
		}
		return body
	case hasItems(value):
		items := []interface{}{}
		for i := 0; i < value.Len(); i++ {
			items = append(items, toJSON(value.Index(i)))
		}
		return items
	case value.Kind() == reflect.Slice && value.IsNil():
		return ""
	case survivesJSON(value):
		return value.Interface()
	}
	var buffer bytes.Buffer
	if gob.NewEncoder(&buffer).Encode(value.Addr().Interface()) != nil {
		cannotCarry(value.Type())
	}
	return []interface{}{fmt.Sprintf("%T", value.Interface()), buffer.Bytes()}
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
	case isBody && hasFields(value):
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); isSent(field) {
				fromJSON(body[field.Name], value.Field(i))
			}
		}
	case isList && hasItems(value):
		if value.Kind() == reflect.Slice {
			value.Set(reflect.MakeSlice(value.Type(), len(items), len(items)))
		}
		for i := 0; i < len(items) && i < value.Len(); i++ {
			fromJSON(items[i], value.Index(i))
		}
	case len(items) == 2:
		data, _ := base64.StdEncoding.DecodeString(fmt.Sprint(items[1]))
		if gob.NewDecoder(bytes.NewReader(data)).Decode(value.Addr().Interface()) != nil {
			cannotCarry(value.Type())
		}
	default:
		// A number that does not fit, such as -1 for an unsigned field, stays 0.
		text, _ := json.Marshal(source)
		_ = json.Unmarshal(text, value.Addr().Interface())
	}
}
