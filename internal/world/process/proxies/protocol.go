package proxies

import (
	"bytes"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// Protocol is what a proxy knows about its traffic. It must find the messages to inject a fault into one of them.
type Protocol int

// The protocols.
const (
	Opaque Protocol = iota // replication, and the stores other than Redis
	Redis                  // the requests of a client, and their replies
	Lines                  // the protected resource, whose requests and replies are one line each
)

// firstRequest returns the first request of a stream. Its size is 0 if it is incomplete. It has no arguments if it
// is empty, and then gets no reply. A line is a command without a name.
func (p Protocol) firstRequest(stream []byte) (args []string, size int) {
	if p == Lines {
		return []string{""}, bytes.IndexByte(stream, '\n') + 1
	}
	return nextRequest(stream)
}

// replySize returns the size of the first reply or message of a stream: 0 if it is incomplete, and -1 if it is invalid.
func (p Protocol) replySize(stream []byte) int {
	if p == Lines {
		return bytes.IndexByte(stream, '\n') + 1
	}
	return resp.Len(stream)
}

// pubSubKinds are the first words of what a server sends to a subscriber.
var pubSubKinds = strings.Fields(`
	message pmessage smessage subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe`)

// parsePush reports whether a complete value is a push message, and returns its kind and channel. In RESP2 that is an
// ordinary array, on a connection that has subscribed.
func parsePush(value []byte, hasSubscribed bool) (kind, channel string, ok bool) {
	isPush := value[0] == '>'
	mayBeMessage := hasSubscribed && value[0] == '*'
	if !isPush && !mayBeMessage {
		return "", "", false
	}
	parsed, _, _ := resp.Parse(value) // without words, it is of no known kind
	words, _ := parsed.([]any)
	if push, ok := parsed.(resp.Push); ok {
		words = push
	}
	if len(words) > 1 {
		kind, _ = words[0].(string)
		channel, _ = words[1].(string)
	}
	return kind, channel, isPush || slices.Contains(pubSubKinds, kind)
}
