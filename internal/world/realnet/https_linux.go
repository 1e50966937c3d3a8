package realnet

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"

	"golang.org/x/sys/unix"
)

// dialTLS is like [dial] for a server with TLS. The descriptor carries plain text, which goroutines outside the
// simulation pass on until either side closes.
func dialTLS(address string) (fd int, err error) {
	host, _, _ := net.SplitHostPort(address)
	// A mock on this machine signs its own certificate, and nobody can be in between.
	config := &tls.Config{InsecureSkipVerify: host == "localhost" || net.ParseIP(host).IsLoopback()}
	server, err := tls.DialWithDialer(&net.Dialer{Timeout: dialTimeout}, "tcp", address, config)
	if err != nil {
		return -1, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, errors.Join(err, server.Close())
	}
	file := os.NewFile(uintptr(pair[1]), "plain text")
	defer file.Close()
	client, err := net.FileConn(file)
	if err != nil {
		return -1, errors.Join(err, unix.Close(pair[0]), server.Close())
	}
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the simulation sees any failure as the end of the connection
		_ = errors.Join(to.Close(), from.Close())
	}
	go pass(server, client)
	go pass(client, server)
	return pair[0], nil
}
