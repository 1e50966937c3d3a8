package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/frontend/applies"
)

// lacking has, for each condition and place, a use in which the condition does not hold: the arguments of a command,
// or a suite file with %s for the key.
var lacking = map[applies.Condition]map[string]string{
	applies.Simulator: {"run": "calm --on process", "matrix": "--on process", "gate": "--lock basic --on process"},
	applies.Container: {"run": "calm", "matrix": "--on process"},
	applies.RedisLock: {
		"run": "calm --lock store.yaml", "matrix": "--lock store.yaml", "gate": "--lock store.yaml",
		"explore": "store.yaml", "risk": "--lock store.yaml " + riskInputs, "check-adapter": "store.yaml",
	},
	applies.PrimaryLock: {"gate": "--lock redlock", "explore": "redlock", "risk": "--lock redlock " + riskInputs},
	applies.QuorumLock: {
		"run": "calm --lock basic", "matrix": "--lock basic", "gate": "--lock basic", "explore": "basic",
		"risk": "--lock basic " + riskInputs,
	},
	applies.OwnQuorum:    {"run": "calm --topology replicated", "matrix": "--topology replicated"},
	applies.SlowWork:     {"run": "calm"},
	applies.NoSuiteFile:  {"gate": "--config margin.yaml"},
	applies.Stored:       {"run": "calm --out=", "matrix": "--out="},
	applies.RandomFaults: {"run": "calm", applies.Item: "runs: [{scenarios: calm, %s}]"},
	applies.FixedFaults:  {"run": "random-faults"},
	applies.Text: {
		"run": "calm --format json", "matrix": "--format json", "check": "stored --format json",
	},
	applies.Sweep:   {"matrix": ""},
	applies.NoSweep: {"matrix": "--sweep pause=0..2ttl"},
	applies.Scenarios: {
		"gate": "--config margin.yaml", applies.Item: "runs: [{within: example, %s}]",
		applies.Suite: "{runs: [{within: example}], %s}",
	},
	applies.BuiltInSuite: {"gate": "--config margin.yaml"},
	applies.Within:       {"explore": "basic", "run": "random-faults"},
	applies.NoBounds:     {"run": "random-faults --within example"},
	applies.VirtualTime:  {"run": "random-faults --on process"},
	applies.NotWithin:    {"explore": "basic --within example"},
	applies.ItemBounds:   {applies.Item: "runs: [{scenarios: calm, %s}]"},
	applies.Limits:       {"explore": "basic --within example --quick"},
	applies.Pairs:        {"explore": "basic"},
	applies.LongSearch:   {"test": "--quick -- true"},
	applies.Foreign:      {"check": "stored"},
	applies.Semaphore:    {"check": "stored"},
	applies.LockRun:      {"report": "finding.json"},
	applies.NoPlots:      {"report": "stored --png plots"},
}

const riskInputs = "--ttl 10s --every 1m --hold 2s --pauses pauses.csv"

// validValues has a value for each setting whose default cannot be given.
var validValues = map[string]string{
	"server": "redis-server", "image": "redis", "topology": "sentinel", "report": "always", "nemesis": "slow",
	"nemesis-interval": "2s", "time-limit": "1m", "fail-on": "bug", "shard": "1/2", "output": "result", "run-id": "7",
	"png": "plots", "html": "matrix.html", "seeds": "2", "resource": "sqlite", "on": "sim", "clients": "2",
	"scenarios": "calm", "margin": "20%", "nodes": "3", "work": "1m", "within": "example",
	"alternatives": "etcd", "risk": "risk.yaml",
}

// lackingConfigs is [lacking] for the fields of a configuration.
var lackingConfigs = map[applies.Condition]holdfast.Config{
	applies.NoServers: {Servers: servers.Real()}, applies.PrimaryLock: {Quorum: true},
	applies.FaultSearch: {Scenarios: []string{"calm"}}, applies.RedisLock: {Store: "etcd"},
}

func TestEverySettingOfTheTableIsRefusedWhereItDoesNotApply(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "store.yaml", "command: mine\nstore: postgres\n")
	put(t, "margin.yaml", "runs: [{locks: basic, within: example}]\n")
	put(t, "pauses.csv", "# observed 24h\npause_ms\n1\n")
	put(t, "finding.json", `{"schema": "holdfast/finding/v1"}`)
	put(t, filepath.Join("stored", "history.jsonl"), "")
	if len(applies.Table) == 0 {
		t.Fatal("the table is empty")
	}
	for _, row := range applies.Table {
		for place := range strings.FieldsSeq(row.Places) {
			for setting := range strings.FieldsSeq(row.Settings) {
				t.Run(place+"/"+setting, func(t *testing.T) {
					if got := refusalOf(t, place, setting, row.Needs); !strings.Contains(got, string(row.Needs)) {
						t.Errorf("got %q, want that it %s", got, row.Needs)
					}
				})
			}
		}
	}
}

// refusalOf gives a setting where a condition does not hold, and returns the message.
func refusalOf(t *testing.T, place, setting string, needs applies.Condition) string {
	use, hasUse := lacking[needs][place]
	switch {
	case place == applies.Config:
		c := lackingConfigs[needs]
		c.New = basic.New
		values := map[reflect.Kind]any{reflect.Bool: true, reflect.Int: 2, reflect.String: "sentinel"}
		field := reflect.ValueOf(&c).Elem().FieldByName(setting)
		field.Set(reflect.ValueOf(values[field.Kind()]))
		_, _, err := c.Look()
		return fmt.Sprint(err)
	case !hasUse:
		t.Fatal("add a use to lacking")
	case place == applies.Suite || place == applies.Item:
		put(t, "suite.yaml", fmt.Sprintf(use, setting+": "+validValues[setting]))
		return invoke(t, "gate", "--config", "suite.yaml").want(t, exitUsage).errs
	}
	cmd, _, err := newRoot(streams{out: io.Discard, deps: wholeDependencies(t)}).Find([]string{place})
	if err != nil || cmd.Flag(setting) == nil {
		t.Fatalf("the command has no such flag: %v", err)
	}
	flag := cmd.Flag(setting)
	value := cmp.Or(validValues[setting], flag.NoOptDefVal, flag.DefValue)
	args := strings.Fields(fmt.Sprintf("%s --%s=%s %s", place, setting, value, use))
	if needs == applies.Foreign && setting == "permits" {
		args = append(args, "--model=semaphore")
	}
	return invoke(t, args...).want(t, exitUsage).errs
}
