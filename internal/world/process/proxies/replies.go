package proxies

import (
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// Command is a command that a Redis server has answered.
type Command struct {
	Client, Node string
	// Name is in capitals, and is also Args[0].
	Name string
	Args []string
	// Reply is a [resp.Summary]. It is empty for a command of a transaction.
	Reply string
}

// replyStream matches the replies of one connection with their requests, and applies the faults that have hit those.
// It stands at the server's end of the link, so it also sees the replies that a cut drops.
type replyStream struct {
	conn   *conn
	unread []byte
}

// feed consumes more bytes. It returns only whole replies, so that no part of a lost one gets through, and the time by
// which a strike delays them. goOn is false if the connection must end after them.
func (p *replyStream) feed(data []byte) (pass []byte, late time.Duration, goOn bool) {
	p.unread = append(p.unread, data...)
	for len(p.unread) > 0 {
		size := p.conn.protocol.replySize(p.unread)
		if size == 0 {
			break
		}
		if size < 0 { // nothing can be matched, and nothing is held back
			pass, p.unread = append(pass, p.unread...), nil
			break
		}
		reply := p.unread[:size]
		p.unread = p.unread[size:]
		if r := p.conn.answeredBy(reply); r != nil {
			if r.refusal != "" && reply[0] == '-' {
				reply = []byte("-" + r.refusal + "\r\n")
			}
			p.report(r, reply)
			if r.endsConnection() {
				return pass, late, false
			}
			if r.strike.Deed == cluster.DelayReply {
				late = max(late, r.strike.By)
			}
		}
		pass = append(pass, reply...)
	}
	return pass, late, true
}

// report calls [Proxy.OnCommand] for the commands that a reply completes.
func (p *replyStream) report(r *request, reply []byte) {
	c := p.conn
	if c.onCommand == nil || r.isQueued || r.strike.Deed == cluster.LoseRequest {
		return
	}
	report := func(r *request, summary string) {
		c.onCommand(Command{Client: c.link.From, Node: c.link.To, Name: r.name, Args: r.args, Reply: summary})
	}
	if isCommitted := reply[0] == '*' && reply[1] != '-'; isCommitted {
		for _, queued := range r.transaction {
			report(queued, "")
		}
	}
	report(r, resp.Summary(reply))
}

// expect records that the server is about to get a request.
func (c *conn) expect(r *request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unanswered = append(c.unanswered, r)
	c.hasSubscribed = c.hasSubscribed || strings.HasSuffix(r.name, "SUBSCRIBE")
}

// answeredBy returns the request that a complete value answers, or nil if the server has sent it by itself.
func (c *conn) answeredBy(value []byte) *request {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.unanswered) == 0 {
		return nil
	}
	r := c.unanswered[0]
	if kind, channel, ok := parsePush(value, c.hasSubscribed); ok && !r.isConfirmedBy(kind, channel) {
		return nil
	}
	c.unanswered = c.unanswered[1:]
	return r
}

// isConfirmedBy reports whether a push message is the reply to a request. SUBSCRIBE and its relatives get one for each
// channel, and the first counts.
func (r *request) isConfirmedBy(kind, channel string) bool {
	return strings.EqualFold(kind, r.name) && (len(r.args) == 1 || r.args[1] == channel)
}
