package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/reports"
)

func TestUsageErrors(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		args string
		say  string
	}{
		{"run", "no scenario given"},
		{"run --lock basic", "no scenario given"},
		{"run kleppman-gc-pause", `did you mean "kleppmann-gc-pause"?`},
		{"run gc-pause", "there is no scenario \"gc-pause\"; did you mean \"kleppmann-gc-pause\"?\nTry: holdfast list"},
		{"run calm --on redis", `did you mean "redis://host:port"?`},
		{"run calm --lock redlok", `did you mean "redlock"?`},
		{"run calm --lock=", "--lock is empty"},
		{"matrix --scenario=", "--scenario is empty"},
		{"run calm --loc x", `did you mean "--lock"?`},
		{"run calm -q", "there is no flag -q"},
		{"runn calm", `there is no command "runn"; did you mean "run"?`},
		{"help runn", `did you mean "run"?`},
		{"run calm --on simm", `did you mean "sim"?`},
		{"run calm --topology singel", `did you mean "single"?`},
		{"run calm --format jsn", `did you mean "json"?`},
		{"run calm --format xml", "use text, json, markdown\nTry: holdfast run --help"},
		{"run calm --report sometimes", "use always, failed, never\nTry: holdfast run --help"},
		{"run calm --topology foo", "use single, replicated, independent, sentinel, cluster, etcd, zookeeper, postgres\nTry: holdfast run --help"},
		{"matrix --on foo", "use sim, process, container, redis://host:port\nTry: holdfast matrix --help"},
		{"check " + dir + " --format xml", `there is no format "xml"`},
		{"gate --config nofile.yaml", "read suite: open nofile.yaml: no such file"},
		{"run calm --seeds 0", "must be at least 1"},
		{"run calm --seeds 100000000", "must be at most 1000000"},
		{"matrix --seeds 900000", "the limit is 1000000"},
		{"run calm --seeds many", `--seeds "many" is not an integer`},
		{"run calm --seed -1", `--seed "-1" is not a non-negative integer`},
		{"run calm --seed 18446744073709551615 --seeds 2", "too large"},
		{"run calm --ttl -1s", "must be positive"},
		{"run calm --ttl 0", "--ttl 0: must be greater than zero"},
		{"matrix --ttl 0s", "--ttl 0: must be greater than zero"},
		{"explore basic --ttl 0", "--ttl 0: must be greater than zero"},
		{"explore basic --clients 0", "--clients 0: must be greater than zero"},
		{"explore basic --nodes 5", "basic uses a single node\nTry: holdfast explore basic"},
		{"matrix --steps 0", "--steps requires --sweep"},
		{"run calm --resource postgres://", "use postgres://user"},
		{"run calm --ttl 1ms", "at least 20ms"},
		{"run calm --ttl 1000000h", "at most 24h"},
		{"run calm --ttl 10", "use a value such as 500ms, 10s or 2m"},
		{"run " + dir, "is a directory"},
		{"run ./nothing.yaml", "no such file"},
		{"run calm a/calm.yaml", "no such file"},
		{"matrix calm", `takes no arguments, got "calm"`},
		{"check", "takes one path, got 0"},
		{"check a b", "takes one path, got 2"},
		{"replay", "takes one path, got 0"},
		{"list sceanrios", `did you mean "scenarios"?`},
		{"list --format jsn", `did you mean "json"?`},
		{"test --fail-on limits", `did you mean "limit"?`},
		{"explore basic --fail-on bugs", `did you mean "bug"?`},
		{"completion bsh", `did you mean "bash"?`},
		{"completion bash now", "takes no argument"},
		{"--on process", `there is no flag "--on"`},
	} {
		t.Run(c.args, func(t *testing.T) {
			r := invoke(t, strings.Fields(c.args)...)
			r.want(t, exitUsage, c.say, "\nTry: holdfast ")
			if r.out != "" {
				t.Errorf("a usage error belongs on stderr, and stdout has %q", r.out)
			}
		})
	}
}

func TestInvalidScenarioFiles(t *testing.T) {
	path := write(t, "wrong.yaml", "name: wrong\nabout: Two mistakes.\nclient: 2\nnemesis:\n  - when: {op: write, type: ok}\n    paus: {client: caller}\n")
	invoke(t, "run", path).want(t, exitUsage, path+":3:1", path+":6:5", `"clients"`, `"pause"`)

	unreadable := write(t, "secret.yaml", "name: secret\n")
	if err := os.Chmod(unreadable, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := os.ReadFile(unreadable); err != nil { // root reads everything
		invoke(t, "run", unreadable).want(t, exitUsage, "permission denied")
	}
	t.Chdir(filepath.Dir(path))
	invoke(t, "run", "wrong").want(t, exitUsage, "there is a file wrong.yaml", "Try: holdfast run ./wrong.yaml")
}

func TestScenariosThatWouldOverwriteEachOther(t *testing.T) {
	path := write(t, "calm.yaml", "name: calm\nabout: Another calm.\n")
	invoke(t, "run", "calm", path).want(t, exitUsage, "stored in the same directory")
}

// Every command line in the help texts parses, including its flags and arguments.
func TestExamplesParse(t *testing.T) {
	root := newRoot(streams{deps: wholeDependencies(t)})
	t.Chdir(t.TempDir())
	if err := os.WriteFile("my-scenario.yaml", []byte("name: my-scenario\nabout: Nothing breaks.\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	put(t, "orders.yaml", "command: [sh]\n")
	for _, cmd := range append(root.Commands(), root) {
		if cmd.Hidden || cmd.Name() == "help" {
			continue
		}
		if cmd.Example == "" {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		r := invoke(t, strings.Fields(cmd.CommandPath() + " --help")[1:]...)
		r.want(t, reports.ExitExpected, "Examples:", "Usage:")
		for line := range strings.Lines(cmd.Example) {
			// Two blanks and more begin the explanation.
			line, _, _ = strings.Cut(strings.TrimSpace(line), "  ")
			line, _, _ = strings.Cut(line, " >")
			parses(t, line)
		}
	}
}

// parses looks a command line up and checks its flags and arguments without
// running it.
func parses(t *testing.T, line string) {
	t.Helper()
	calls, invalid := shellCalls(line)
	if invalid != nil || len(calls) == 0 || calls[0][0] != "holdfast" {
		t.Errorf("%q is no command line of holdfast", line)
		return
	}
	words := calls[0]
	root := newRoot(streams{deps: wholeDependencies(t)})
	var ran *cobra.Command
	var args []string
	commands := []*cobra.Command{root}
	for len(commands) > 0 {
		cmd := commands[0]
		commands = append(commands[1:], cmd.Commands()...)
		cmd.RunE = func(cmd *cobra.Command, a []string) error { ran, args = cmd, a; return nil }
	}
	root.SetArgs(words[1:])
	if err := root.Execute(); err != nil || ran == nil {
		t.Errorf("%q: %v", line, err)
		return
	}
	sel := selection{deps: wholeDependencies(t), seeds: 1}
	world := string(cluster.Sim)
	for flag, into := range map[string]*string{"on": &world, "format": &sel.format, "topology": &sel.topology} {
		if f := ran.Flags().Lookup(flag); f != nil && f.Value.String() != "" {
			*into = f.Value.String()
		}
	}
	if ran.Flags().Lookup("lock") == nil {
		return
	}
	sel.locks, _ = ran.Flags().GetStringSlice("lock")
	names := args
	if slices.Contains([]string{"inspect", "risk"}, ran.Name()) { // their argument is not a scenario
		names = nil
	}
	if f := ran.Flags().Lookup("scenario"); f != nil {
		names, _ = ran.Flags().GetStringSlice("scenario")
	}
	if slices.Contains(worldNames(), world) { // the world may be unavailable here
		world = string(cluster.Sim)
	}
	sel.on = secret.Of(world)
	if _, err := sel.plan(names, "holdfast"); err != nil {
		t.Errorf("%q: %v", line, err)
	}
}

func TestCompletion(t *testing.T) {
	for shell, say := range map[string]string{
		"bash": "__start_holdfast", "zsh": "#compdef holdfast", "fish": "complete -c holdfast", "powershell": "Register-ArgumentCompleter",
	} {
		invoke(t, "completion", shell).want(t, reports.ExitExpected, say)
	}
	invoke(t, "__complete", "run", "kl").want(t, reports.ExitExpected, "kleppmann-gc-pause")
	invoke(t, "__complete", "run", "calm", "--lock", "").want(t, reports.ExitExpected, "redlock", "mutants")
	invoke(t, "__complete", "run", "calm", "--on", "").want(t, reports.ExitExpected, "process")
	invoke(t, "__complete", "matrix", "--scenario", "").want(t, reports.ExitExpected, "calm")
}
