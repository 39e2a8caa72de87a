// The service's snapshots, which show whether Raft has kept them intact.

package main

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"fmt"
	"hash/crc32"
	"regexp"
)

func seal(content []byte) string {
	return fmt.Sprintf("raftarium%08x", crc32.ChecksumIEEE(content))
}

// encodeSnapshot begins with the index and a list of commands, as the lab's tester does: some solutions decode those.
func encodeSnapshot(index int, value interface{}) []byte {
	var buffer bytes.Buffer
	encoder := gob.NewEncoder(&buffer)
	_ = encoder.Encode(index)
	_ = encoder.Encode([]interface{}{value})
	return append(buffer.Bytes(), seal(buffer.Bytes())...)
}

// decodeSnapshot returns the register's value.
func decodeSnapshot(data []byte) (value interface{}, isIntact bool) {
	end := len(data) - len(seal(nil))
	if end < 0 || string(data[end:]) != seal(data[:end]) {
		return nil, false
	}
	var index int
	var commands []interface{}
	decoder := gob.NewDecoder(bytes.NewReader(data))
	if decoder.Decode(&index) != nil || decoder.Decode(&commands) != nil {
		return nil, false
	}
	return commands[0], true
}

var snapshotIndex = regexp.MustCompile(`(?i)^(last_?)?(include|snap).*(index|idx)$`)

// renumberSnapshot writes the index of an InstallSnapshot request into its data: exams reuse data at other indexes.
func renumberSnapshot(request Body) {
	for name, index := range request {
		if !snapshotIndex.MatchString(name) {
			continue
		}
		for name, field := range request {
			text, _ := field.(string)
			data, _ := base64.StdEncoding.DecodeString(text)
			if value, isIntact := decodeSnapshot(data); isIntact {
				request[name] = base64.StdEncoding.EncodeToString(encodeSnapshot(integer(index), value))
			}
		}
	}
}
