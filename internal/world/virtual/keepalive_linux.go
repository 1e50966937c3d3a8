package virtual

import (
	"cmp"
	"time"
)

// The socket options that the library reports, in the order of library/options.c.
const (
	soKeepalive = iota
	tcpKeepIdle
	tcpKeepInterval
	tcpKeepCount
	tcpUserTimeout
	optionCount
)

// Linux's defaults, from tcp(7).
const (
	defaultKeepIdle     = 7200
	defaultKeepInterval = 75
	defaultKeepCount    = 9
)

// keepalive implements TCP keepalive and TCP_USER_TIMEOUT for one connection: both end it when
// the peer's kernel stays silent. Times are nanoseconds of the program's clock.
type keepalive struct {
	options      [optionCount]int64
	lastReceived int64 // when the peer last answered; 0 before the connection is established
	unacked      int64 // when the oldest write that was lost happened, or 0
	probes       int64 // unanswered since lastReceived
}

// answered records a packet from the peer.
func (k *keepalive) answered(now int64) { k.lastReceived, k.unacked, k.probes = now, 0, 0 }

// lost records a write that the peer cannot acknowledge.
func (k *keepalive) lost(now int64) { k.unacked = cmp.Or(k.unacked, now) }

func (k *keepalive) userTimeout() int64 { return k.options[tcpUserTimeout] * int64(time.Millisecond) }

// next returns when expired has to be called. Linux sends no probes while data is unacknowledged.
func (k *keepalive) next() int64 {
	switch {
	case k.unacked != 0 && k.userTimeout() > 0:
		return k.unacked + k.userTimeout()
	case k.unacked != 0 || k.lastReceived == 0 || k.options[soKeepalive] == 0:
		return never
	}
	idle, interval := cmp.Or(k.options[tcpKeepIdle], defaultKeepIdle), cmp.Or(k.options[tcpKeepInterval], defaultKeepInterval)
	return k.lastReceived + (idle+k.probes*interval)*int64(time.Second)
}

// expired sends the probes that are due, and reports whether the connection has timed out.
func (k *keepalive) expired(now int64, unreachable func() bool) bool {
	for due := k.next(); due <= now; due = k.next() {
		limit := k.probes >= cmp.Or(k.options[tcpKeepCount], defaultKeepCount)
		if k.userTimeout() > 0 { // it replaces the number of probes
			limit = k.probes > 0 && due-k.lastReceived >= k.userTimeout()
		}
		switch {
		case !unreachable():
			k.answered(now)
			return false
		case k.unacked != 0 || limit:
			return true
		}
		k.probes++
	}
	return false
}

// unreachable reports whether the network drops the connection's packets. A server that is slow
// or paused is reachable, because its kernel still answers.
func (c *conn) unreachable() bool {
	far, ok := c.far.(interface{ Unreachable() bool })
	return ok && far.Unreachable()
}

// setOption applies an option to the connection that the question names.
func (p *Process) setOption(q question) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := len(p.conns) - 1; i >= 0; i-- {
		if c, option := p.conns[i], q.a&0xff; c.number == q.a>>8 && option < optionCount {
			c.keepalive.options[option] = q.b
			return
		}
	}
}

// expireConns ends the connections that have timed out, and returns when to call it again.
func (p *Process) expireConns() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := int64(never)
	for _, c := range p.conns {
		if c.endAt > p.now() {
			next = min(next, c.endAt)
		} else if c.endAt != 0 {
			c.eof = true
		}
		if c.keepalive.next() == never || c.eof {
			continue
		}
		if c.eof = c.keepalive.expired(p.now(), c.unreachable); !c.eof {
			next = min(next, c.keepalive.next())
		}
	}
	return next
}
