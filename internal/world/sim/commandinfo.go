package sim

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// recorded is Redis's RESP3 reply to COMMAND, and Valkey's for DELIFEQ. From it, clients learn which commands there
// are, and the key positions of each.
//
//go:embed command.resp3.gz
var recorded []byte

// commandInfo is the recorded reply for one command, in both protocols.
type commandInfo struct {
	name         string
	resp2, resp3 string
}

var commandInfos = sync.OnceValue(unpackCommands)

func unpackCommands() []commandInfo {
	packed, err := gzip.NewReader(bytes.NewReader(recorded))
	if err != nil {
		panic(err) // the data is embedded
	}
	text, err := io.ReadAll(packed)
	if err != nil {
		panic(err)
	}
	_, rest, _ := strings.Cut(string(text), "\r\n") // skip the array header
	var all []commandInfo
	for rest != "" {
		one := commandInfo{resp3: rest}
		one.resp2, rest = inResp2(rest)
		one.resp3 = strings.TrimSuffix(one.resp3, rest)
		one.name = strings.SplitN(one.resp3, "\r\n", 4)[2]
		all = append(all, one)
	}
	return all
}

// inResp2 converts the first RESP3 value in s to RESP2, and returns it and the rest of s.
func inResp2(s string) (value, rest string) {
	line, rest, _ := strings.Cut(s, "\r\n")
	size, _ := strconv.Atoi(line[1:])
	switch line[0] {
	case '_':
		return "$-1\r\n", rest
	case '$':
		return s[:len(line)+2+size+2], rest[size+2:]
	case '%':
		size *= 2
	case '*', '~':
	default:
		return line + "\r\n", rest
	}
	var out strings.Builder
	out.WriteString("*" + strconv.Itoa(size) + "\r\n")
	for range size {
		value, rest = inResp2(rest)
		out.WriteString(value)
	}
	return out.String(), rest
}

// describeCommands implements COMMAND.
func (n *node) describeCommands(peer *replyWriter, args []string, _ bool) {
	all, wanted := commandInfos(), []string(nil)
	if n.isOld() {
		isRecent := func(c commandInfo) bool { return commandSpecs[upper(c.name)].flags&recent != 0 }
		all = slices.DeleteFunc(slices.Clone(all), isRecent)
	}
	switch {
	case len(args) == 2 && strings.EqualFold(args[1], "COUNT"):
		peer.WriteInt(len(all))
		return
	case len(args) == 2 && strings.EqualFold(args[1], "DOCS"):
		// redis-cli asks for its help texts before it reads commands from a pipe, and works without them.
		fail(peer, unknownCommand(args))
		return
	case len(args) > 1 && !strings.EqualFold(args[1], "INFO"):
		n.unsimulated(peer, "COMMAND "+strings.ToUpper(args[1]))
		return
	case strings.Contains(strings.Join(args, " "), "|"): // config|get
		n.unsimulated(peer, "COMMAND INFO of a subcommand")
		return
	case len(args) > 2:
		wanted = args[2:]
	default:
		for _, c := range all {
			wanted = append(wanted, c.name)
		}
	}
	peer.WriteLen(len(wanted))
	for _, name := range wanted {
		switch i := slices.IndexFunc(all, func(c commandInfo) bool { return strings.EqualFold(c.name, name) }); {
		case i < 0:
			peer.WriteNull()
		case peer.Resp3:
			peer.WriteRaw(all[i].resp3)
		default:
			peer.WriteRaw(all[i].resp2)
		}
	}
}
