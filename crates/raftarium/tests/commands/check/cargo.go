// Values that gob carries and plain JSON does not.
package raft

import (
	"encoding/gob"
	"fmt"
	"math/big"
	"reflect"
	"time"
)

type Point struct{ X, Y int }

type Cargo struct {
	Pairs    [][2]interface{}
	ByName   map[string]interface{}
	ByPoint  map[Point]bool
	Nested   **Point
	Any      []interface{}
	Binary   string
	Complex  complex128
	Large    *big.Int
	Time     time.Time
	Done     chan bool
	Callback func()
}

func init() {
	gob.Register(Point{})
}

func pack() Cargo {
	point := &Point{1, 2}
	return Cargo{
		Pairs:   [][2]interface{}{{1, "a"}},
		ByName:  map[string]interface{}{"a": 1},
		ByPoint: map[Point]bool{*point: true},
		Nested:  &point,
		Any:     []interface{}{*point, 2.0, int64(3), "\xff", nil},
		Binary:  "\xff\x00",
		Complex: 1i,
		Large:   big.NewInt(5),
		Time:    time.Unix(1, 2),
	}
}

func (c Cargo) verify() {
	if !reflect.DeepEqual(c, pack()) {
		panic(fmt.Sprintf("the cargo has changed: %#v", c))
	}
}

// Listed is a number whose JSON is a pair, which the adapter takes for a type and a gob.
type Listed int

func (l Listed) MarshalJSON() ([]byte, error) { return []byte(fmt.Sprintf("[%d,0]", l)), nil }

func (l *Listed) UnmarshalJSON(text []byte) error {
	_, err := fmt.Sscanf(string(text), "[%d,0]", l)
	return err
}
