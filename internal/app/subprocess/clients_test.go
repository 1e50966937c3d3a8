//go:build integration && linux

package subprocess

import (
	"context"
	"database/sql"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// clientServers start a server and return its URL, by the environment variable that has it.
var clientServers = map[string]func(testing.TB) string{"POSTGRES": storetest.Postgres, "MYSQL": mariaDBForLargePackets, "WEB": webServer}

func mariaDBForLargePackets(t testing.TB) string {
	address := storetest.MariaDB(t)
	u, _ := url.Parse(address)
	password, _ := u.User.Password()
	db, err := sql.Open("mysql", u.User.Username()+":"+password+"@tcp("+u.Host+")/")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("SET GLOBAL max_allowed_packet = 64 << 20"); err != nil {
		t.Fatal(err)
	}
	return address
}

func webServer(t testing.TB) string {
	large, mux := strings.Repeat("0123456789", 100_000), http.NewServeMux()
	mux.HandleFunc("/large", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(len(large)))
		_, _ = io.WriteString(w, large)
	})
	mux.HandleFunc("/chunks", func(w http.ResponseWriter, _ *http.Request) {
		for piece := range slices.Chunk([]byte(large), 3000) {
			_, _ = w.Write(piece)
		}
	})
	mux.HandleFunc("/close", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Transfer-Encoding", "identity") // the end of the connection ends the body
		_, _ = io.WriteString(w, large)
	})
	mux.HandleFunc("/status/{code}", func(w http.ResponseWriter, r *http.Request) {
		code, _ := strconv.Atoi(r.PathValue("code"))
		w.WriteHeader(code)
	})
	mux.HandleFunc("/hints", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		time.Sleep(20 * time.Millisecond) // so that the two replies arrive apart
		_, _ = io.WriteString(w, "done")
	})
	mux.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = w.Write(body)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// buildClient returns the application of a program in testdata/clients, which becomes the directory.
func buildClient(t *testing.T, servers []string, command ...string) *runner.App {
	t.Helper()
	needs.Programs(t, "cc", command[0])
	dir, _ := filepath.Abs("../testdata/clients")
	_, err := os.Stat(filepath.Join(dir, map[string]string{"python3": "lib", "node": "node_modules", "java": "target"}[command[0]]))
	needs.Met(t, err)
	o := Options{Command: command}
	for _, name := range servers {
		o.Real = append(o.Real, clientServers[name](t))
		t.Setenv(name, o.Real[len(o.Real)-1])
	}
	a := build(t, o)
	t.Chdir(dir)
	t.Setenv("PYTHONPATH", filepath.Join(dir, "lib"))
	return a
}

// printedDirectly runs a program without holdfast.
func printedDirectly(t *testing.T, command ...string) []string {
	t.Helper()
	out, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("without holdfast: %v\n%.3000s", err, out)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// wantPrinted runs one worker, which must print the given lines and exit.
func wantPrinted(t *testing.T, a *runner.App, want []string) *trace.Trace {
	t.Helper()
	recorded := runAlone(a)
	var got []string
	for _, e := range recorded.Events {
		if e.Kind == trace.Output {
			got = append(got, e.Shown)
		}
	}
	if recorded.Error+recorded.Unknown != "" || recorded.Exits[0].Status != 0 || recorded.Exits[0].Stopped || !slices.Equal(got, want) {
		t.Fatalf("%s%s %+v\ngot  %d lines: %.100q\nwant %d lines: %.100q", recorded.Error, recorded.Unknown, recorded.Exits,
			len(got), got[:min(len(got), 30)], len(want), want[:min(len(want), 30)])
	}
	return recorded
}

func runAlone(a *runner.App) *trace.Trace {
	return execute(a, plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}, runner.Setting{Context: context.Background(), Seed: 1, Fresh: true})
}

func TestClientsGetWhatTheyGetWithoutHoldfast(t *testing.T) {
	for _, c := range []struct {
		runtime, script, server string
		repeat                  bool // to compare the traces
	}{
		{"python3", "with_psycopg.py", "POSTGRES", false},
		{"python3", "with_asyncpg.py", "POSTGRES", true},
		{"python3", "with_pymysql.py", "MYSQL", false},
		{"python3", "with_requests.py", "WEB", false},
		{"node", "with_pg.js", "POSTGRES", false},
		{"node", "with_mysql2.js", "MYSQL", false},
		{"node", "with_undici.js", "WEB", true},
	} {
		t.Run(c.script, func(t *testing.T) {
			a := buildClient(t, []string{c.server}, c.runtime, c.script)
			want := printedDirectly(t, c.runtime, c.script)
			if first := wantPrinted(t, a, want); c.repeat {
				wantSameTrace(t, first, wantPrinted(t, a, want))
			}
		})
	}
	t.Run("JDBC", func(t *testing.T) {
		needs.Programs(t, "javac")
		classes := t.TempDir()
		command := []string{"java", "-XX:TieredStopAtLevel=1", "-Dmariadb.logging.disable=true", "-cp", classes + ":target/dependency/*", "WithJdbc"}
		a := buildClient(t, []string{"POSTGRES", "MYSQL"}, command...)
		printedDirectly(t, "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", classes, "WithJdbc.java")
		wantPrinted(t, a, printedDirectly(t, command...))
	})
	t.Run("with_redis.py", func(t *testing.T) {
		a := buildClient(t, nil, "python3", "with_redis.py")
		t.Setenv("REDIS_URL", storetest.Redis(t))
		want := printedDirectly(t, "python3", "with_redis.py")
		wantSameTrace(t, wantPrinted(t, a, want), wantPrinted(t, a, want))
	})
}

func wantSameTrace(t *testing.T, first, second *trace.Trace) {
	t.Helper()
	if first.Digest != second.Digest {
		t.Errorf("one seed gives two traces:\n%s\n%s", events(first), events(second))
	}
}

// wantNoDatagram sends a datagram, which must be the first that a socket receives.
func wantNoDatagram(t *testing.T, socket net.PacketConn) {
	t.Helper()
	if _, err := socket.WriteTo([]byte("last"), socket.LocalAddr()); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, 16)
	if n, _, err := socket.ReadFrom(b); string(b[:n]) != "last" {
		t.Errorf("the datagram %q has left the simulation (%v)", b[:n], err)
	}
}

func listenPacket(t *testing.T, network, address string) net.PacketConn {
	t.Helper()
	socket, err := net.ListenPacket(network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	return socket
}

func TestSocketCallsWorkAsWithoutHoldfast(t *testing.T) {
	a := buildClient(t, []string{"WEB"}, "python3", "with_sockets.py")
	metrics := listenPacket(t, "udp", "127.0.0.1:0")
	t.Setenv("METRICS", "udp://"+metrics.LocalAddr().String())
	want := printedDirectly(t, "python3", "with_sockets.py")
	for range 5 {
		if _, _, err := metrics.ReadFrom(make([]byte, 16)); err != nil {
			t.Fatal(err)
		}
	}
	wantPrinted(t, a, want)
	wantNoDatagram(t, metrics)
}

func TestWhatCannotBeFollowedIsUnknown(t *testing.T) {
	local := listenPacket(t, "unixgram", "@holdfast-test-metrics-"+strconv.Itoa(os.Getpid()))
	for _, c := range []struct{ call, server, reason string }{
		{"listen", "POSTGRES", "LISTEN inside a function is not supported"},
		{"redis_tls", "", "the authority in $SSL_CERT_FILE"},
		{"load_data", "MYSQL", "LOAD DATA LOCAL is not supported"},
		{"flood", "", "more than 256 MiB"},
		{"output", "", "16 MiB in a run"},
	} {
		t.Run(c.call, func(t *testing.T) {
			recorded := runAlone(buildClient(t, strings.Fields(c.server), "python3", "unsupported.py", c.call))
			if !strings.Contains(recorded.Unknown, c.reason) || recorded.Error != "" {
				t.Errorf("unknown: %q, error: %q; want %q", recorded.Unknown, recorded.Error, c.reason)
			}
		})
	}
	t.Setenv("LOCAL_METRICS", local.LocalAddr().String()[1:])
	recorded := runAlone(buildClient(t, nil, "python3", "unsupported.py", "local_datagram"))
	if len(recorded.Refusals) != 1 || recorded.Refusals[0].Address != local.LocalAddr().String() {
		t.Errorf("the refusal of a datagram is not recorded: %+v", recorded)
	}
	wantNoDatagram(t, local)
}
