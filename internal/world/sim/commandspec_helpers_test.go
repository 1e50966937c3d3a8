package sim

import (
	"bytes"
	"strconv"
	"testing"
)

// query sends a request and returns the reply as Go values: strings, ints, nil and slices.
func (c *rawConn) query(t *testing.T, args ...string) any {
	t.Helper()
	reply, err := c.ask(encode(args))
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	v, _ := decode(reply)
	return v
}

// decode reads one reply of RESP2 or RESP3 off the front of b.
func decode(b []byte) (v any, rest []byte) {
	end := bytes.Index(b, []byte("\r\n"))
	line, rest := string(b[1:end]), b[end+2:]
	size, _ := strconv.Atoi(line)
	switch b[0] {
	case ':':
		return size, rest
	case '$':
		if size < 0 {
			return nil, rest
		}
		return string(rest[:size]), rest[size+2:]
	case '%':
		size *= 2
	case '*', '~', '>':
	default:
		return line, rest
	}
	all := []any{}
	for range size {
		v, rest = decode(rest)
		all = append(all, v)
	}
	return all, rest
}
