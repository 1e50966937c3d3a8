//go:build long

package backend

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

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
