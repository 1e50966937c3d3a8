package cli

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/serve"
)

// told drives a command line in a folder, and fails where the servers' password
// is printed or in any file.
func told(t *testing.T, dir string, code int, env []string, args ...string) result {
	t.Helper()
	r := programIn(t, dir, append(env, "TMPDIR="+dir), args...)
	if r.code != code {
		t.Errorf("%q: exit code %d, want %d\n%.3000s%.3000s", args, r.code, code, r.out, r.errs)
	}
	secretive(t, dir, r)
	return r
}

// TestNoVerbTellsAPassword plays on servers with a password, in every way there
// is, and then reads all that was written and printed.
func TestNoVerbTellsAPassword(t *testing.T) {
	needServers(t)
	race.Never(t, "runs on real servers")
	at, postgres, dir := storetest.Redis(t), storetest.Postgres(t), t.TempDir()
	const fine, broken = reports.ExitExpected, reports.ExitViolation
	told(t, dir, fine, nil, "run", "kleppmann-gc-pause", "--lock", "basic", "--on", at, "--resource", postgres)
	told(t, dir, fine, nil, "matrix", "--scenario", "calm", "--lock", "basic", "--on", at, "--html", "matrix.html")
	r := told(t, dir, fine, nil, "matrix", "--scenario", "kleppmann-gc-pause", "--lock", "basic", "--on", at, "--sweep", "pause=0..2ttl", "--steps", "2", "--png", "plots")
	if !strings.Contains(r.out, "2ttl") || !strings.Contains(r.out, "1/1 (") {
		t.Errorf("the sweep shows no pause that broke the lock:\n%s%s", r.out, r.errs)
	}
	told(t, dir, fine, nil, "gate", "--suite", "quick", "--lock", "reference", "--resource", at, "-o", "gate.json", "--junit", "gate.xml", "--summary", "gate.md")
	told(t, dir, fine, nil, "merge", "gate.json")

	folder := filepath.Join("runs", "kleppmann-gc-pause", "basic", "external-postgres-1")
	password := []string{serversVariable + "=" + storetest.Secret, passwordVariable + "=" + storetest.Secret}
	told(t, dir, fine, password, "replay", folder, "--out", "again")
	told(t, dir, reports.ExitError, nil, "replay", folder)
	told(t, dir, fine, nil, "check", folder)
	told(t, dir, fine, nil, "report", folder)
	told(t, dir, fine, nil, "report", folder, "--png", "pictures")
	told(t, dir, fine, nil, "inspect", "orders", "--redis", at)
	told(t, dir, fine, password, "run", "calm", "--lock", "basic", "--on", shown(t, at))

	// Addresses that are refused, or lead to nobody.
	_, place, _ := strings.Cut(at, "@") // always this machine's own: whatever is read as a host would be looked up
	host, _, _ := strings.Cut(place, "/")
	for _, wrong := range []string{
		"redis://s3cr3t@" + host, "redis://:s3cr3t%zz@" + host, "redis://" + host + "?password=s3cr3t", "redis://" + host + "/0?password=s3c@r3t&x=s3cr3t",
		"redis://:s3cr3t@" + host + ",:s3cr3t@" + host, "redis://" + host + ",redis://:s3cr3t@" + host, "redis:/:s3cr3t@" + host, "u:s3cr3t@" + host,
		`redis://:s3c"s3cr3t@` + host, "redis://:x,s3cr3t@" + host, "redis://:s3cr3t@" + host, "Redis://u:s3cr3t@" + host,
	} {
		for _, line := range [][]string{
			{"run", "calm", "--lock", "basic", "--on", wrong}, {"matrix", "--on=" + wrong}, {"matrix", "--scenario", "calm", "--sweep", "hold=0..1ttl", "--on", wrong},
			{"gate", "--on", wrong}, {"run", "calm", "--lock", "basic", "--resource", wrong}, {"inspect", "orders", "--redis", wrong},
		} {
			r := program(t, nil, line...)
			secretive(t, dir, r)
			if r.code == fine || r.code == broken {
				t.Errorf("%q: exit code %d\n%s%s", line, r.code, r.out, r.errs)
			}
		}
	}
	suite := write(t, "suite.yaml", "on: "+at+"\nruns: [{locks: basic}]\n")
	secretive(t, dir, invoke(t, "gate", "--config", suite).want(t, exitUsage, "suite.yaml:1"))
	browse(t, dir)
}

// TestServersThatRepeatThePassword: one that does not know AUTH says what it was
// sent.
func TestServersThatRepeatThePassword(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() { // ends with the listener
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go parrot(c)
		}
	}()
	at := "redis://u:s3cr3t%2F%22@" + l.Addr().String()
	for _, line := range [][]string{
		{"run", "calm", "--lock", "basic", "--on", at}, {"run", "calm", "--lock", "basic", "--resource", at}, {"inspect", "orders", "--redis", at},
	} {
		secretive(t, t.TempDir(), invoke(t, line...).want(t, reports.ExitError, "unknown command", "***"))
	}
}

// parrot answers every command with an error that has all its words.
func parrot(c net.Conn) {
	defer c.Close()
	for in := bufio.NewReader(c); ; {
		var words, size int
		if _, err := fmt.Fscanf(in, "*%d\r\n", &words); err != nil {
			return
		}
		said := "-ERR unknown command, with args beginning with:"
		for range words {
			if _, err := fmt.Fscanf(in, "$%d\r\n", &size); err != nil {
				return
			}
			word := make([]byte, size+len("\r\n"))
			if _, err := io.ReadFull(in, word); err != nil {
				return
			}
			said += " '" + string(word[:size]) + "'"
		}
		if _, err := io.WriteString(c, said+"\r\n"); err != nil {
			return
		}
	}
}

// browse reads every page that holdfast serve shows of the runs in a folder.
func browse(t *testing.T, dir string) {
	t.Helper()
	handler, closeRoot, err := serve.New(filepath.Join(dir, "runs"))
	if err != nil {
		t.Fatal(err)
	}
	defer closeRoot()
	pages := []string{"/"}
	for i := 0; i < len(pages); i++ {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", pages[i], nil))
		secretive(t, dir, result{out: w.Body.String()})
		for _, link := range regexp.MustCompile(`href="(/[^"#]*)"`).FindAllStringSubmatch(w.Body.String(), -1) {
			if !slices.Contains(pages, link[1]) {
				pages = append(pages, link[1])
			}
		}
	}
	if len(pages) < 5 {
		t.Errorf("only %q are served", pages)
	}
}

// TestNowhereElse: every verb refuses an address with a password in every place
// that does not keep it secret, before it does anything. A new verb is among them
// by itself.
func TestNowhereElse(t *testing.T) {
	const address = "redis://user:s3cr3t@127.0.0.1:1"
	dir := t.TempDir()
	t.Chdir(dir)
	lines, kept := 0, []string{}
	var visit func(cmd *cobra.Command, path []string)
	visit = func(cmd *cobra.Command, path []string) {
		refused := func(args ...string) {
			lines++
			r := invoke(t, slices.Concat(path, args)...).want(t, exitUsage, "address with a password")
			secretive(t, dir, r)
		}
		refused(address)
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if keepsSecret(f) {
				kept = append(kept, cmd.Name()+" --"+f.Name)
				return
			}
			refused("--"+f.Name, address)
			refused("--" + f.Name + "=" + address)
		})
		for _, sub := range cmd.Commands() {
			visit(sub, append(slices.Clone(path), sub.Name()))
		}
	}
	visit(newRoot(streams{out: os.Stderr, err: os.Stderr, deps: stocked(t)}), nil)
	if want := []string{"gate --on", "gate --resource", "inspect --redis", "matrix --on", "matrix --resource", "run --on", "run --resource", "test --check", "test --real", "test --setup"}; !slices.Equal(sorted(kept), want) || lines < 150 {
		t.Errorf("%d command lines; %q keep a secret, want %q", lines, kept, want)
	}
}

func sorted(list []string) []string { slices.Sort(list); return list }
