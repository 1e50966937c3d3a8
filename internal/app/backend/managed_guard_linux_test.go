//go:build integration || long

package backend

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// startDecoy starts a server that counts a connection and then closes it.
func startDecoy(t *testing.T, network, address string, visits *atomic.Int32) string {
	listener, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			visits.Add(1)
			conn.Close()
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String()
}

// startUnixDecoy returns a PostgreSQL socket that every user may connect to.
func startUnixDecoy(t *testing.T, visits *atomic.Int32) string {
	dir, err := os.MkdirTemp("/tmp", "decoy")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket := startDecoy(t, "unix", filepath.Join(dir, ".s.PGSQL.5432"), visits)
	if err := errors.Join(os.Chmod(dir, 0o755), os.Chmod(socket, 0o777)); err != nil {
		t.Fatal(err)
	}
	return socket
}

func TestManagedServerConnectsToNothing(t *testing.T) {
	needs.Programs(t, "bash")
	var visits atomic.Int32
	address, socket := startDecoy(t, "tcp", "127.0.0.1:0", &visits), startUnixDecoy(t, &visits)
	_, port, _ := net.SplitHostPort(address)
	fill := strings.NewReplacer("PORT", port, "DIRECTORY", filepath.Dir(socket)).Replace
	n := managedNetwork(t, "postgres", fill(`CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink;
		CREATE SERVER billing FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port 'PORT');
		CREATE USER MAPPING FOR PUBLIC SERVER billing;
		CREATE FOREIGN TABLE invoices (id int) SERVER billing`))
	const copyTo = `COPY (SELECT WHERE false) TO PROGRAM 'env -i bash -c "%s"'`
	for _, c := range []struct{ name, sql, want, refused string }{
		{"a foreign table", "INSERT INTO invoices VALUES (7)", "0s 08001", address},
		{"a host name", "SELECT dblink_connect('host=localhost port=PORT')", "0s 08001", "localhost:" + port},
		{"a Unix socket", "SELECT dblink_connect('host=DIRECTORY port=5432')", "0s 08001", socket},
		{"a subscription", "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=PORT' PUBLICATION p",
			"0s 08006", address},
		{"a swallowed error", "DO 'BEGIN DELETE FROM invoices; EXCEPTION WHEN OTHERS THEN END'", "0s", address},
		{"a child without the library", fmt.Sprintf(copyTo, "cat </dev/tcp/127.0.0.1/PORT"), "0s 38000", ""},
		{"a child that does not connect", fmt.Sprintf(copyTo, "cat"), "0s", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			sessions := [][]step{{{0, fill(c.sql), c.want}}}
			results, err := tryManaged(t, n, anyLogin, sessions)
			wantResults(t, sessions, results)
			if n := visits.Swap(0); n > 0 {
				t.Errorf("the decoy got %d connections", n)
			}
			isRefusal := errors.Is(err, errors.ErrUnsupported) && strings.Contains(err.Error(), " to "+c.refused+",")
			if (err == nil) != (c.refused == "") || err != nil && !isRefusal {
				t.Errorf("the run ended with %v, want a refusal of %q", err, c.refused)
			}
		})
	}
}
