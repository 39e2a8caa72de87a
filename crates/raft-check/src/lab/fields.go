// Finds lower-case fields in RPCs, which Go does not send.

package labrpc

import (
	"reflect"
	"strings"
)

// The fields of Figures 2 and 13 that a receiver cannot do without. Any other may be for the sender's own use.
const needed = " term candidateid lastlogindex lastlogterm votegranted prevlogindex prevlogterm entries leadercommit " +
	"success command lastincludedindex lastincludedterm "

func rejectLowerCase(owner reflect.Type, field string) {
	endCheck("the field `%s` of %s begins with a lower-case letter, so Go does not send it "+
		"in an RPC. Begin its name with a capital letter", field, owner.Name())
}

func hasExported(owner reflect.Type, matches func(reflect.StructField) bool) bool {
	for _, field := range reflect.VisibleFields(owner) {
		if field.IsExported() && matches(field) {
			return true
		}
	}
	return false
}

// checkType explains why gob has rejected a type, if the reason is a struct without exported fields.
func checkType(kind reflect.Type, seen map[reflect.Type]bool) {
	if seen[kind] || hasOwnEncoding(kind) {
		return
	}
	seen[kind] = true
	switch kind.Kind() {
	case reflect.Ptr, reflect.Slice, reflect.Array, reflect.Map:
		checkType(kind.Elem(), seen)
	case reflect.Struct:
		if kind.NumField() > 0 && !hasExported(kind, func(reflect.StructField) bool { return true }) {
			rejectLowerCase(kind, kind.Field(0).Name)
		}
		for i := 0; i < kind.NumField(); i++ {
			if kind.Field(i).IsExported() {
				checkType(kind.Field(i).Type, seen)
			}
		}
	}
}

// checkValue rejects a message that would lose a value which its receiver needs.
func checkValue(value reflect.Value) {
	switch {
	case value.Kind() == reflect.Ptr:
		checkValue(value.Elem())
	case hasItems(value):
		for i := 0; i < value.Len(); i++ {
			checkValue(value.Index(i))
		}
	case hasFields(value):
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); field.IsExported() {
				checkValue(value.Field(i))
			} else if !value.Field(i).IsZero() && isNeeded(value.Type(), field) {
				rejectLowerCase(value.Type(), field.Name)
			}
		}
	}
}

func isNeeded(owner reflect.Type, field reflect.StructField) bool {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	name := plain(field.Name)
	// A reply's only answer is needed, whatever its name.
	isAnswer := field.Type.Kind() == reflect.Bool && owner.NumField() == 2 && strings.HasSuffix(owner.Name(), "Reply")
	isTwin := func(other reflect.StructField) bool {
		return plain(other.Name) == name || isAnswer && other.Type == field.Type
	}
	return (isAnswer || strings.Contains(needed, " "+name+" ")) && !hasExported(owner, isTwin)
}
