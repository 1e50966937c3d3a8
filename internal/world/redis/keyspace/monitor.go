package keyspace

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// ReadItem reads the next item from a monitoring connection: a MONITOR line, or a push message as its
// strings. Both results are empty for anything else.
func ReadItem(r *bufio.Reader) (line string, push []string, err error) {
	head, err := readLine(r)
	if err != nil {
		return "", nil, err
	}
	if head == "" {
		return "", nil, errors.New("an empty line where a reply should be")
	}
	switch head[0] {
	case '+':
		return head[1:], nil, nil
	case '-':
		return "", nil, fmt.Errorf("the server returned %s", head[1:])
	case '>', '*', '%', '~':
		size, err := strconv.Atoi(head[1:])
		if err != nil {
			return "", nil, fmt.Errorf("length of %q: %w", head, err)
		}
		if head[0] == '%' {
			size *= 2
		}
		var parts []string
		for range size {
			line, inner, err := ReadItem(r)
			if err != nil {
				return "", nil, err
			}
			if inner == nil {
				parts = append(parts, line)
			}
		}
		if head[0] != '>' {
			return "", []string{}, nil
		}
		return "", parts, nil
	case '$', '=':
		size, err := strconv.Atoi(head[1:])
		if err != nil || size < 0 {
			return "", nil, err
		}
		text := make([]byte, size+2)
		if _, err := io.ReadFull(r, text); err != nil {
			return "", nil, err
		}
		return string(text[:size]), nil, nil
	}
	return head[1:], nil, nil
}

func readLine(r *bufio.Reader) (string, error) {
	line, err := r.ReadString('\n')
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r"), nil
}

// Command is one line of MONITOR.
type Command struct {
	Shown time.Time // on the node's wall clock, to the microsecond
	DB    int       // the database it ran in
	From  string    // the address, or "lua" for a command of a script
	Args  []string
	Name  string // Args[0] in upper case
}

// ParseMonitor reads a line such as
//
//	1700000000.123456 [0 127.0.0.1:5555] "SET" "lock:x" "a \"b\""
func ParseMonitor(line string) (Command, bool) {
	stamp, rest, ok := strings.Cut(line, " [")
	if !ok {
		return Command{}, false
	}
	secs, micros, ok := strings.Cut(stamp, ".")
	s, err1 := strconv.ParseInt(secs, 10, 64)
	us, err2 := strconv.ParseInt(micros, 10, 64)
	if !ok || err1 != nil || err2 != nil {
		return Command{}, false
	}
	where, rest, ok := strings.Cut(rest, "] ")
	if !ok {
		return Command{}, false
	}
	number, from, _ := strings.Cut(where, " ")
	db, err := strconv.Atoi(number)
	c := Command{Shown: time.Unix(s, us*1000), DB: db, From: from, Args: unquoteAll(rest)}
	if err != nil || len(c.Args) == 0 {
		return Command{}, false
	}
	c.Name = strings.ToUpper(c.Args[0])
	return c, true
}

// ParseNotice parses a keyspace event. Its channel has the form __keyevent@0__:set, and its message is
// the key's name.
func ParseNotice(channel, name string) (Notice, bool) {
	db, event, found := strings.Cut(strings.TrimPrefix(channel, "__keyevent@"), "__:")
	n, err := strconv.Atoi(db)
	return Notice{ID: ID{DB: n, Name: name}, Event: event}, found && err == nil
}

// unquoteAll undoes the quoting of MONITOR's arguments.
func unquoteAll(text string) []string {
	var args []string
	var arg strings.Builder
	inside := false
	for i := 0; i < len(text); i++ {
		switch ch := text[i]; {
		case ch == '"' && inside:
			args = append(args, arg.String())
			inside = false
		case ch == '"':
			arg.Reset()
			inside = true
		case !inside:
		case ch == '\\' && i+3 < len(text) && text[i+1] == 'x':
			if b, err := strconv.ParseUint(text[i+2:i+4], 16, 8); err == nil {
				arg.WriteByte(byte(b))
			}
			i += 3
		case ch == '\\' && i+1 < len(text):
			i++
			if at := strings.IndexByte("nrtab", text[i]); at >= 0 {
				arg.WriteByte("\n\r\t\a\b"[at])
			} else {
				arg.WriteByte(text[i])
			}
		default:
			arg.WriteByte(ch)
		}
	}
	return args
}
