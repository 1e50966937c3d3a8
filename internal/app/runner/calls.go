package runner

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// Workers call each other as in Docker Compose, by the name of a program or by the host name of a replica, or as on
// one machine, at localhost. Such a call is a request of the caller, and gets faults like any other.

// listensOn reports whether the actor has listened on a port.
func (c *Client) listensOn(port int) bool {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return slices.Contains(c.ports, port)
}

// callees returns the workers that a caller may mean by an address, including those that have ended, and its port.
// An auxiliary server calls only other auxiliary servers.
func (r *run) callees(caller plan.Replica, address string, forAuxiliary bool) (all []*Client, port int) {
	host, text, _ := net.SplitHostPort(address)
	port, _ = strconv.Atoi(text)
	candidates := r.currentAuxiliaries()
	if !forAuxiliary {
		candidates = r.workers()
	}
	for _, c := range candidates {
		program := c.Replica(c.Worker).Program
		isNamed := strings.EqualFold(host, program) || strings.EqualFold(host, c.HostName(c.Worker))
		// The replicas of one program are not on one machine, because they all have the same port.
		isNeighbor := program != caller.Program && isLocal(host) && c.listensOn(port)
		if isNamed || isNeighbor {
			all = append(all, c)
		}
	}
	return all, port
}

// dialWorker connects to another worker. It reports whether the address belongs to any.
func (c *Client) dialWorker(address string) (_ net.Conn, isKnown bool, _ error) {
	caller := c.Replica(c.Worker)
	caller.Number = cmp.Or(c.arrival, caller.Number)
	callees, port := c.run.callees(caller, address, c.isAuxiliary)
	if len(callees) == 0 || c.Worker == 0 {
		return nil, false, nil
	}
	callees = slices.DeleteFunc(callees, func(other *Client) bool { return other.Ended() || !other.listensOn(port) })
	callee := nth(callees, caller.Number)
	if callee == nil {
		c.noteMissedCall(address)
		return nil, true, fmt.Errorf("connect to %s: %w", address, syscall.ECONNREFUSED)
	}
	conn, err := c.dialLocal(callee, port)
	if err != nil || !c.isWorker() || callee == c {
		return conn, true, err
	}
	return &tap{Conn: conn, client: c, kind: trace.HTTP, decoder: wire.NewDecoder(wire.HTTP)}, true, nil
}

// noteMissedCall notes a call that no worker has accepted. That is normal while the callee starts or is down.
func (c *Client) noteMissedCall(address string) {
	c.run.countFailedDial()
	if c.run.Calm {
		c.Refused(address)
	}
}

// forgetEarlyCalls removes the refusals of the addresses at which a worker has listened later.
func (r *run) forgetEarlyCalls() {
	isWorkers := func(refusal trace.Refusal) bool {
		callees, port := r.callees(r.setting.Replica(refusal.Worker), refusal.Address, false)
		return slices.ContainsFunc(callees, func(c *Client) bool { return c.listensOn(port) })
	}
	var refusals []trace.Refusal
	r.locked(func() { refusals = slices.Clone(r.Refusals) })
	refusals = slices.DeleteFunc(refusals, isWorkers)
	r.locked(func() { r.Refusals = refusals })
}
