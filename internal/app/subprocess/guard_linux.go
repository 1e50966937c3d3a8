package subprocess

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// guard decides where a command in real time may connect to.
type guard struct {
	thread *filteredThread
	// servers are the addresses of the servers that the user has named.
	servers []netip.AddrPort
	// needsDNS is true if one of them has a host name.
	needsDNS bool
}

func newGuard(servers []backend.Server) *guard {
	g := &guard{thread: sharedThread()}
	for _, s := range servers {
		host, portText, _ := net.SplitHostPort(s.Address)
		port, _ := strconv.ParseUint(portText, 10, 16)
		ips, _ := net.LookupIP(host) // a run reports a server that cannot be reached
		for _, ip := range ips {
			address, _ := netip.AddrFromSlice(ip)
			g.servers = append(g.servers, netip.AddrPortFrom(address.Unmap(), uint16(port)))
		}
		g.needsDNS = g.needsDNS || net.ParseIP(host) == nil && host != "localhost"
	}
	return g
}

const dnsPort = 53

// answerConnect allows or refuses the connection that a process waits for. redis is the address of the
// simulated Redis, and socketDir has the database's socket unless it is empty. bypassed is true if the process would
// lack the preload library in virtual time: it is statically linked, or its environment was cleared.
func (m *Command) answerConnect(c *runner.Client, redis netip.AddrPort, socketDir string) (bypassed bool, err error) {
	g := m.guard
	call, err := g.thread.listener.Receive()
	if err != nil { // the call was abandoned
		return false, nil
	}
	process := fmt.Sprint("/proc/", call.Thread)
	maps, _ := os.ReadFile(process + "/maps")
	environment, _ := os.ReadFile(process + "/environ")
	cleared := !bytes.Contains(environment, []byte("HOLDFAST_WORKER="))
	ip, path, err := call.Address()
	allowed := false
	switch {
	case err != nil:
	case socketDir != "" && path == c.DatabaseSocket(socketDir):
		allowed = true
	case !ip.IsValid():
		if path != "" && !isSystemSocket(path) {
			m.refuse(c, path)
		}
	case ip.Port() == dnsPort:
		allowed = g.needsDNS
	case !isTCP(process, call.Args[0]): // such as metrics
	case ip == redis, slices.Contains(g.servers, ip):
		allowed = true
	case !g.isOtherLoopback(ip):
		m.refuse(c, ip.String())
	}
	if !g.thread.listener.Respond(call, allowed) { // the process has ended, or will ask again
		return false, nil
	}
	return cleared || !bytes.Contains(maps, []byte("/libc")), err
}

func (m *Command) refuse(c *runner.Client, address string) {
	reason := fmt.Sprintf("%s connects to %s, which was refused. If that is a test server, name its TCP address with "+
		"--real; a command that runs in real time finds Redis only at REDIS_URL", c.CommandName(), address)
	if c.Database != "" {
		reason += ", and " + c.Database.Title() + " only at " + c.DatabaseVariables()
	}
	if m.realTimeReason != "" {
		reason = m.realTimeReason + ". In a second attempt, in real time, " + reason
	}
	c.Unknown(reason)
}

// isOtherLoopback reports whether a client is trying the addresses of localhost in turn, on its
// way to a named server.
func (g *guard) isOtherLoopback(ip netip.AddrPort) bool {
	return ip.Addr().IsLoopback() && slices.ContainsFunc(g.servers, func(s netip.AddrPort) bool {
		return s.Addr().IsLoopback() && s.Port() == ip.Port() && s.Addr().Is4() != ip.Addr().Is4()
	})
}

func isTCP(process string, fd uint64) bool {
	name := make([]byte, 32)
	n, err := unix.Getxattr(fmt.Sprint(process, "/fd/", int32(fd)), "system.sockprotoname", name)
	return err != nil || strings.Contains(string(name[:n]), "TCP")
}
