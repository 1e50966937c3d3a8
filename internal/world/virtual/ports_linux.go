package virtual

import (
	"net"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// port is a TCP socket on which an application listens; see library/listen.c.
type port struct {
	fd, port int
	// id and number are like those of a conn.
	id     int
	number int64
}

// incoming is a connection that the application has not been offered yet.
type incoming struct {
	to  port
	far net.Conn
}

func (p *Process) listen(l port) {
	p.mu.Lock()
	p.ports = append(p.ports, l)
	p.mu.Unlock()
	if p.Application.Listening != nil {
		p.Application.Listening(l.port)
	}
}

// Accept passes a connection to an application, and reports whether that listens on the port.
// Several sockets with one port get connections in turn.
func (p *Process) Accept(number int, far net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.ports, func(l port) bool { return l.port == number && !isHungUp(l.fd) })
	if i < 0 {
		return false
	}
	l := p.ports[i]
	p.ports = append(slices.Delete(p.ports, i, i+1), l)
	p.incoming = append(p.incoming, incoming{l, far})
	p.notify()
	return true
}

// offerIncoming sends the new connections to their listeners. The caller must hold p.mu.
func (p *Process) offerIncoming() error {
	for len(p.incoming) > 0 {
		near, far, err := socketPair()
		if err != nil {
			return err
		}
		in := p.incoming[0]
		p.incoming = p.incoming[1:]
		c := &conn{fd: near, addr: "a client", dialed: true, far: in.far, number: socketNumber(far)}
		p.conns = append(p.conns, c)
		sendDescriptor(in.to.fd, far)
		_ = syscall.Close(far)
		go c.receive(p, in.far) // ends with the connection
	}
	return nil
}

// closePorts closes all listeners. The caller must hold p.mu.
func (p *Process) closePorts() {
	for _, l := range p.ports {
		_ = syscall.Close(l.fd)
	}
	for _, in := range p.incoming {
		_ = in.far.Close()
	}
	p.ports, p.incoming = nil, nil
}

// sendDescriptor sends one byte, with a descriptor unless that is negative. If it fails, the
// receiver has closed its socket, which the next read shows.
func sendDescriptor(to, fd int) {
	var rights []byte
	if fd >= 0 {
		rights = syscall.UnixRights(fd)
	}
	_ = syscall.Sendmsg(to, []byte{0}, rights, nil, syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL)
}

// socketNumber is connection_number of library/sockets.h.
func socketNumber(fd int) int64 {
	var stat syscall.Stat_t
	_ = syscall.Fstat(fd, &stat) // it is open
	return int64(stat.Ino & (1<<31 - 1))
}

// socketEvents returns POLLOUT if a socket has room, and POLLHUP if the program has closed it.
func socketEvents(fd int) int16 {
	socket := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
	poll(socket, 0)
	return socket[0].Revents
}

func isHungUp(fd int) bool { return socketEvents(fd)&unix.POLLHUP != 0 }
