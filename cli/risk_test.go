package cli

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/risk/pauses"
)

func TestRiskIsAskedInFull(t *testing.T) {
	log := write(t, "stalls.csv", "# observed 24h\n12ms\n")
	file := write(t, "risk.yaml", "lock: basic\nttl: 10s\nevery: 1m\nhold: 2s\n")
	work := write(t, "holds.csv", "time,hold_s\n0,20\n10,40\n")
	worked := write(t, "worked.yaml", "lock: basic\nttl: 10s\npauses: "+log+"\nwork: "+work+"\n")
	for args, say := range map[string]string{
		"--ttl 10s": "--lock is missing: lock name or adapter file\nTry: holdfast risk --lock redlock",
		"--lock basic --ttl 10s --every 1m --hold 2s":                 "--pauses is missing",
		"--lock basik --ttl 10s --every 1m --hold 2s --pauses " + log: `did you mean "basic"?`,
		file + " --clients 1 --pauses " + log:                         "1 clients: 2 to",
		file + " --hold 2m --pauses " + log:                           "held for 2m0s",
		file + " --holds 1 --pauses " + log:                           "must be from 10 to",
		file + " --ttl 0 --pauses " + log:                             "must be greater than zero",
		worked:                                                        "taken every 10s and held for 30s",
		worked + " --every 5s":                                        "taken every 5s and held for 30s",
		worked + " --every 5s --hold 6s":                              "taken every 5s and held for 6s",
		file + " --hold 1s --work " + work:                            "not both",
		"--measure 1ms":                                               "a duration from 1s to",
		file + " " + file:                                             "takes at most one file",
	} {
		invoke(t, append([]string{"risk"}, strings.Fields(args)...)...).want(t, exitUsage, say)
	}
	invoke(t, "risk", file, "--pauses", log+".none").want(t, reports.ExitError, "read pauses: open "+log+".none: no such file")
	invoke(t, "risk", worked, "--work", write(t, "untimed.csv", "1s\n")).want(t, reports.ExitError, "cannot determine how often")
	invoke(t, "risk", file, "--lock", "semaphore", "--pauses", log, "--quiet").want(t, reports.ExitError, "allows several holders")
}

func TestMeasuredStallsCanBeRead(t *testing.T) {
	r := invoke(t, "risk", "--measure", "1s")
	r.want(t, reports.ExitExpected, "stalls of 5ms or more")
	if l, err := pauses.Read(strings.NewReader(r.out), 0); err != nil || l.Observed.Seconds() < 1 {
		t.Errorf("%+v, %v", l, err)
	}
}
