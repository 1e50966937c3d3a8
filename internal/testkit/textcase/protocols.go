package textcase

import (
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The requests and replies of a case are encoded as a client and a server would send them, so that the runner's own
// decoders read them.

// splitPipeline returns the words of each command of a Redis request.
func splitPipeline(request string) (commands [][]string) {
	for command := range strings.SplitSeq(request, "; ") {
		if words := strings.Fields(command); len(words) > 0 {
			commands = append(commands, words)
		}
	}
	return commands
}

func encodeRedisRequest(commands [][]string, effects []effect) (request []byte) {
	for _, words := range commands {
		if strings.HasPrefix(words[0], "EVAL") {
			words = withScript(words, effects)
		}
		request = fmt.Appendf(request, "*%d\r\n", len(words))
		for _, word := range words {
			request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
		}
	}
	return request
}

// withScript adds the script and the number of keys, which a case leaves out as a report does. Calls with equally
// many arguments run the same script. Its keys are the first argument, and the next arguments that have an effect.
func withScript(words []string, effects []effect) []string {
	script := fmt.Sprint("script ", len(words))
	if strings.HasPrefix(words[0], "EVALSHA") {
		script = fmt.Sprintf("%x", sha1.Sum([]byte(script)))
	}
	keys := min(1, len(words)-1)
	for i, word := range words[1:] {
		if slices.ContainsFunc(effects, func(e effect) bool { return e.name == word }) {
			keys = i + 1
		}
	}
	return slices.Concat(words[:1], []string{script, fmt.Sprint(keys)}, words[1:])
}

var (
	redisError   = regexp.MustCompile(`^(ERR|NOSCRIPT|WRONGTYPE|CROSSSLOT|READONLY|LOADING|MOVED|CLUSTERDOWN)\b`)
	redisInteger = regexp.MustCompile(`^-?\d+$`)
)

// encodeRedisReplies encodes one reply for each command. If the text has fewer, they belong to the last commands.
func encodeRedisReplies(text string, commands int) (encoded []byte) {
	replies := strings.SplitN(text, "; ", commands)
	for _, reply := range slices.Concat(make([]string, commands-len(replies)), replies) {
		switch {
		case reply == "OK":
			encoded = append(encoded, "+OK\r\n"...)
		case reply == "nil":
			encoded = append(encoded, "$-1\r\n"...)
		case redisError.MatchString(reply):
			encoded = fmt.Appendf(encoded, "-%s\r\n", reply)
		case redisInteger.MatchString(reply):
			encoded = fmt.Appendf(encoded, ":%s\r\n", reply)
		default:
			encoded = fmt.Appendf(encoded, "$%d\r\n%s\r\n", len(reply), reply)
		}
	}
	return encoded
}

// postgresStartup is a startup message without parameters.
var postgresStartup = []byte{0, 0, 0, 9, 0, 3, 0, 0, 0}

func postgresMessage(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body)+4)), body...)
}

func postgresReady(inTransaction bool) []byte {
	if inTransaction {
		return postgresMessage('Z', "T")
	}
	return postgresMessage('Z', "I")
}

var (
	commandTag  = regexp.MustCompile(`^([A-Z]{2,}( [A-Z]+)*( \d+)*|OK, .*|no rows|)$`)
	lockIsTaken = regexp.MustCompile(`(?i)could not obtain lock|lock timeout|lock wait timeout`)
	// transactionControl has a group that is not empty if the statement begins a transaction.
	transactionControl = regexp.MustCompile(`(?i)(?:^|; )(?:(BEGIN|START TRANSACTION)|COMMIT|ROLLBACK(?:;|$))`)
)

// tagOf returns the command tag of a statement without its number of rows.
func tagOf(statement string) string {
	switch verb, _, _ := strings.Cut(strings.ToUpper(statement), " "); verb {
	case "INSERT":
		return "INSERT 0"
	case "UPDATE", "DELETE":
		return verb
	}
	return "SELECT"
}

// encodePostgresReply encodes an error, a command tag, or the columns of one row. The reply belongs to the last
// statement of the request. Each earlier statement succeeds.
func encodePostgresReply(x exchange) (encoded []byte) {
	statements := strings.Split(x.request, "; ")
	last := len(statements) - 1
	for _, statement := range statements[:last] {
		encoded = append(encoded, postgresMessage('C', tagOf(statement)+" 1\x00")...)
	}
	return append(encoded, encodeResult(statements[last], x.reply)...)
}

func encodeResult(statement, reply string) []byte {
	if message, isError := strings.CutPrefix(reply, "ERROR: "); isError {
		code := "XX000"
		if lockIsTaken.MatchString(message) {
			code = "55P03"
		}
		return postgresMessage('E', "C"+code+"\x00M"+message+"\x00\x00")
	}
	if commandTag.MatchString(reply) && reply != "NULL" {
		return postgresMessage('C', reply+"\x00")
	}
	columns := strings.Split(reply, ", ")
	row := binary.BigEndian.AppendUint16(nil, uint16(len(columns)))
	for _, column := range columns {
		row = append(binary.BigEndian.AppendUint32(row, uint32(len(column))), column...)
	}
	return append(postgresMessage('D', string(row)), postgresMessage('C', tagOf(statement)+" 1\x00")...)
}

// leavesTransactionOpen reports whether a transaction is open after some statements.
func leavesTransactionOpen(statements string, wasOpen bool) bool {
	controls := transactionControl.FindAllStringSubmatch(statements, -1)
	if len(controls) == 0 {
		return wasOpen
	}
	return controls[len(controls)-1][1] != ""
}
