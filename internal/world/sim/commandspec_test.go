//go:build integration

package sim

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// valkeyCommand is the simulated command that only Valkey has.
const valkeyCommand = "DELIFEQ"

// TestShapesAreRedis compares the command tables with COMMAND on a real server.
func TestShapesAreRedis(t *testing.T) {
	named := map[string]flags{
		"write": write, "readonly": reads, "denyoom": denyoom, "noscript": noscript, "loading": loading, "stale": stale,
		"no_auth": noauth, "allow_busy": busy, "no_multi": nomulti,
	}
	reported, reportedSub := 0, 0
	compare := func(info []any, table map[string]commandSpec) {
		name := strings.ToUpper(info[0].(string))
		want := commandSpec{arity: info[1].(int), first: info[3].(int), last: info[4].(int), step: info[5].(int)}
		for _, f := range info[2].([]any) {
			want.flags |= named[f.(string)]
		}
		if len(info[9].([]any)) > 0 {
			want.flags |= container
		}
		got, ok := table[name]
		got.flags &^= recent | oldNoscript // see TestOldNodeRejectsWhatThatVersionLacks
		if !ok || got != want {
			t.Errorf("%s: %+v in the table, %+v in Redis", name, got, want)
		}
	}
	for _, c := range startRedis(t, epoch).dial(t).query(t, "COMMAND").([]any) {
		info := c.([]any)
		reported++
		compare(info, commandSpecs)
		for _, sub := range info[9].([]any) {
			reportedSub++
			compare(sub.([]any), subcommands)
		}
	}
	valkey := startServer(t, needs.Redis(t, needs.NewestValkey), epoch).dial(t)
	compare(valkey.query(t, "COMMAND", "INFO", valkeyCommand).([]any)[0].([]any), commandSpecs)
	reported++
	if reported != len(commandSpecs) || reportedSub != len(subcommands) || reported < 200 {
		t.Errorf("%d commands and %d subcommands in the tables, %d and %d in Redis", len(commandSpecs), len(subcommands), reported, reportedSub)
	}
}
