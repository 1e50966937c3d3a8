package play

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/core/history"
)

// request and answer are the JSON lines between a client and the resource. The common forms are
// encoded and parsed by hand, because reflection would take 5% of a run.
type request struct {
	F       string  `json:"f"`
	Process int     `json:"process"`
	Acq     int     `json:"acq"`
	Fence   *uint64 `json:"fence,omitempty"`
	Seen    int64   `json:"seen"`
	// Issue asks for the next token of the resource's sequence.
	Issue bool `json:"issue,omitempty"`
}

type answer struct {
	Version int64  `json:"version"`
	Refused string `json:"refused,omitempty"`
	Issued  uint64 `json:"issued,omitempty"`
}

// lineSize is an upper bound on the bytes of a typical line.
const lineSize = 96

func (r request) line() []byte {
	b := append(append(make([]byte, 0, lineSize), `{"f":"`...), r.F...)
	b = strconv.AppendInt(append(b, `","process":`...), int64(r.Process), 10)
	b = strconv.AppendInt(append(b, `,"acq":`...), int64(r.Acq), 10)
	if r.Fence != nil {
		b = strconv.AppendUint(append(b, `,"fence":`...), *r.Fence, 10)
	}
	b = strconv.AppendInt(append(b, `,"seen":`...), r.Seen, 10)
	if r.Issue {
		b = append(b, `,"issue":true`...)
	}
	return append(b, '}')
}

func (a answer) line() []byte {
	if a.Refused != "" || a.Issued > 0 {
		b, _ := json.Marshal(a) // plain fields
		return b
	}
	return append(strconv.AppendInt([]byte(`{"version":`), a.Version, 10), '}')
}

// parseRequest tries a fast parse, and falls back to encoding/json unless the result encodes to line.
func parseRequest(line []byte) (request, error) {
	text := string(line)
	r := request{F: history.Read, Process: int(after(text, `"process":`)), Acq: int(after(text, `"acq":`)), Seen: int64(after(text, `"seen":`))}
	if strings.Contains(text, history.Write) {
		r.F = history.Write
	}
	if strings.Contains(text, `"fence":`) {
		r.Fence = new(after(text, `"fence":`))
	}
	if string(r.line()) == text {
		return r, nil
	}
	return parse[request](line)
}

// parseAnswer is like parseRequest for an answer.
func parseAnswer(line []byte) (answer, error) {
	text := strings.TrimSuffix(string(line), "\n")
	if a := (answer{Version: int64(after(text, `"version":`))}); string(a.line()) == text {
		return a, nil
	}
	return parse[answer](line)
}

func parse[T any](line []byte) (v T, err error) {
	err = json.Unmarshal(line, &v)
	return v, err
}

// after returns the number that follows key in text, or 0.
func after(text, key string) (n uint64) {
	_, rest, _ := strings.Cut(text, key)
	for i := 0; i < len(rest) && '0' <= rest[i] && rest[i] <= '9'; i++ {
		n = 10*n + uint64(rest[i]-'0')
	}
	return n
}
