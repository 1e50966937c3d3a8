package process

import (
	"bufio"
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

// scanning serializes the scans of the kernel's tables. On a busy machine etcd dials again faster than they
// finish, and thousands of them at once would keep a world from closing.
var scanning sync.Mutex

func callerOf(conn net.Conn, pids iter.Seq2[string, int]) string {
	scanning.Lock()
	defer scanning.Unlock()
	if conn.SetReadDeadline(time.Time{}) != nil { // it has been closed meanwhile
		return ""
	}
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

// inodeOf returns the inode of the socket with the given local and remote address.
func inodeOf(from, to netip.AddrPort) string {
	for table, write := range map[string]func(netip.AddrPort) string{
		"/proc/net/tcp": hex4, "/proc/net/tcp6": hex4in6,
	} {
		if inode := inodeIn(table, write(from), write(to)); inode != "" {
			return inode
		}
	}
	return ""
}

func inodeIn(table, local, remote string) string {
	f, err := os.Open(table)
	if err != nil {
		return "" // no such protocol
	}
	defer func() { _ = f.Close() }() // only read from
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		const localAt, remoteAt, inodeAt = 1, 2, 9
		fields := strings.Fields(lines.Text())
		if len(fields) > inodeAt && fields[localAt] == local && fields[remoteAt] == remote {
			return fields[inodeAt]
		}
	}
	return ""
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
