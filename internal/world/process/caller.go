package process

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// callerAmong returns the name of the process in pids that holds the other end of a local connection, or
// "". The kernel lists sockets with their addresses and inodes, and a process's open files give the
// inodes of its sockets.
func callerAmong(conn net.Conn, pids map[string]int) string {
	return callerOf(conn, maps.All(pids))
}

// callerInGroups is [callerAmong] for all members of the process groups that the given processes lead.
func callerInGroups(conn net.Conn, leaders map[string]int) string {
	return callerOf(conn, func(yield func(string, int) bool) {
		for _, pid := range child.PIDs() {
			group, err := processGroup(pid)
			for name, leader := range leaders {
				if err == nil && group == leader && !yield(name, pid) {
					return
				}
			}
		}
	})
}

func callerOf(conn net.Conn, pids iter.Seq2[string, int]) string {
	from, errFrom := netip.ParseAddrPort(conn.RemoteAddr().String())
	to, errTo := netip.ParseAddrPort(conn.LocalAddr().String())
	if errFrom != nil || errTo != nil {
		return ""
	}
	inode := inodeOf(from, to)
	if inode == "" {
		return ""
	}
	for name, pid := range pids {
		if holds(pid, "socket:["+inode+"]") {
			return name
		}
	}
	return ""
}

// sockets is the latest scan of the kernel's tables. Connections that wait at the same time share one: on a
// busy machine etcd dials again faster than a scan finishes, and each connection makes the tables longer.
var sockets struct {
	sync.Mutex
	scannedAt time.Time
	inodes    map[[2]string]string // by local and remote address
}

// inodeOf returns the inode of the socket with the given local and remote address.
func inodeOf(from, to netip.AddrPort) string {
	asked := time.Now()
	sockets.Lock()
	defer sockets.Unlock()
	if !sockets.scannedAt.After(asked) {
		sockets.scannedAt, sockets.inodes = time.Now(), map[[2]string]string{}
		readInodes("/proc/net/tcp", sockets.inodes)
		readInodes("/proc/net/tcp6", sockets.inodes)
	}
	return cmp.Or(sockets.inodes[[2]string{hex4(from), hex4(to)}], sockets.inodes[[2]string{hex4in6(from), hex4in6(to)}])
}

// readInodes adds the sockets of a table that a process still holds.
func readInodes(table string, inodes map[[2]string]string) {
	f, err := os.Open(table)
	if err != nil {
		return // no such protocol
	}
	defer func() { _ = f.Close() }() // only read from
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		const localAt, remoteAt, inodeAt = 1, 2, 9
		fields := strings.Fields(lines.Text())
		if len(fields) > inodeAt && fields[inodeAt] != "0" {
			inodes[[2]string{fields[localAt], fields[remoteAt]}] = fields[inodeAt]
		}
	}
}

// hex4 formats an address as the kernel's tables do: in host byte order, which is little-endian on all
// supported platforms.
func hex4(a netip.AddrPort) string {
	ip := a.Addr().Unmap().As4()
	return fmt.Sprintf("%08X:%04X", binary.LittleEndian.Uint32(ip[:]), a.Port())
}

// hex4in6 formats it as an IPv4-mapped IPv6 address, because Java opens IPv6 sockets.
func hex4in6(a netip.AddrPort) string {
	return "0000000000000000FFFF0000" + hex4(a)
}

// holds reports whether a process has the named file open.
func holds(pid int, name string) bool {
	dir := string(child.TaskOf(pid)) + "/fd"
	files, err := os.ReadDir(dir)
	if err != nil {
		return false // it has ended
	}
	for _, file := range files {
		if target, err := os.Readlink(dir + "/" + file.Name()); err == nil && target == name {
			return true
		}
	}
	return false
}
