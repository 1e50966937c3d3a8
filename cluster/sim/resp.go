package sim

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// errProtocol is what Redis calls a request that is no array of bulk strings.
var errProtocol = errors.New("ERR Protocol error: expected '*' and '$'")

// maxBulk bounds one argument, as proto-max-bulk-len does.
const maxBulk = 512 << 20

// maxHeader bounds a line that holds a number.
const maxHeader = 64

// parseCommand takes one whole request off the front of b. It returns nil
// arguments and no error while the request is incomplete. The arguments are put
// into room, which is not nil, if they fit.
func parseCommand(b string, room []string) (args []string, rest string, err error) {
	n, rest, ok, err := header(b, '*')
	if err != nil || !ok {
		return nil, b, err
	}
	found := room[:0]
	for range n {
		size, after, ok, err := header(rest, '$')
		if err != nil || !ok {
			return nil, b, err
		}
		if size < 0 || size > maxBulk {
			return nil, b, errProtocol
		}
		if len(after) < size+2 {
			return nil, b, nil
		}
		found = append(found, after[:size])
		rest = after[size+2:]
	}
	return slices.Clip(found), rest, nil // not nil, even if empty
}

// upper is [strings.ToUpper], with no new string for the words that locks send most.
func upper(word string) string {
	switch word {
	case "evalsha":
		return "EVALSHA"
	case "set":
		return "SET"
	case "get":
		return "GET"
	case "del":
		return "DEL"
	case "nx":
		return "NX"
	case "px":
		return "PX"
	}
	return strings.ToUpper(word)
}

// header reads "*3\r\n".
func header(b string, mark byte) (n int, rest string, ok bool, err error) {
	if len(b) == 0 {
		return 0, b, false, nil
	}
	if b[0] != mark {
		return 0, b, false, errProtocol
	}
	if len(b) >= 4 && b[1]-'0' <= 9 && b[2:4] == "\r\n" { // one digit, as most have
		return int(b[1] - '0'), b[4:], true, nil
	}
	end := strings.IndexByte(b, '\n')
	switch {
	case end > maxHeader || end < 0 && len(b) > maxHeader:
		return 0, b, false, errProtocol
	case end < 0:
		return 0, b, false, nil
	}
	n, err = strconv.Atoi(strings.TrimSuffix(b[1:end], "\r"))
	if err != nil || n > 1<<20 {
		return 0, b, false, errProtocol
	}
	return n, b[end+1:], true, nil
}
