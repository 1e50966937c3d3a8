//go:build long

package backend

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/database"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// startOrdinaryMySQL starts a server without holdfast's library, and returns its socket.
func startOrdinaryMySQL(t *testing.T) string {
	installation, err := database.Find(trace.MySQL)
	needs.Met(t, err)
	dir, err := child.TempDir("/tmp")
	needs.Met(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	args, socket := []string{"--no-defaults", "--datadir=" + dir + "/data"}, filepath.Join(dir, "socket")
	if os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}
	install := exec.Command(installation.Program, append(args, "--initialize-insecure")...)
	if installation.IsMariaDB {
		install = exec.Command("mariadb-install-db", append(args, "--auth-root-authentication-method=normal")...)
	}
	if output, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	server := exec.Command(installation.Program, append(args, "--skip-networking", "--loose-mysqlx=0", "-P0",
		"--innodb-flush-log-at-trx-commit=0", "--socket="+socket)...)
	exited, err := child.Start(server, syscall.SIGKILL)
	needs.Met(t, err)
	t.Cleanup(func() {
		server.Process.Kill()
		<-exited
	})
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if _, err := os.Stat(socket); err == nil {
			break
		}
	}
	return socket
}

// The answers that holdfast's MySQL must give are those of an ordinary server in real time.
func TestTimersOfARealMySQL(t *testing.T) {
	for _, server := range storetest.MySQLServers {
		t.Run(server, func(t *testing.T) {
			t.Setenv("PATH", storetest.MySQLPath(t, server))
			config := mysqlConfig("unix", startOrdinaryMySQL(t), "")
			config.User, config.Passwd = "root", ""
			run := func(database string, sessions [][]step) [][]string {
				config.DBName = database
				return runSteps(sessions, func() (func(string) string, func()) { return mysqlSession(t, config) })
			}
			for name, sessions := range mysqlTimerCases {
				const reset = "DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop; " + mysqlSeats
				run("", [][]step{{{0, reset, ""}}})
				got := run("shop", sessions)
				// MySQL looks for the timeouts of row locks once a second.
				if server == "MySQL" && name == "innodb_lock_wait_timeout" {
					got[1] = []string{cmp.Or(map[string]string{"4s 1205": "3s 1205"}[got[1][0]], got[1][0])}
				}
				t.Log(name, strings.Join(slices.Concat(got...), ", "))
				wantResults(t, sessions, got)
			}
		})
	}
}
