package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// parsePrograms parses the arguments of holdfast test in a directory with some files.
func parsePrograms(t *testing.T, files map[string]string, args string) (*testFlags, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		put(t, name, text)
	}
	f, cmd := &testFlags{}, &cobra.Command{}
	f.add(cmd)
	if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	f.Command = cmd.Flags().Args()
	return f, f.validate(cmd)
}

var programFiles = map[string]string{
	"Procfile": "web: serve\nrelease: migrate\nbeat: tick\n",
	"holdfast.yaml": "test:\n  programs:\n    api: {command: serve --fast, environment: {DEBUG: 1, NAME: a}}\n" +
		"    mail: {command: [send, all], replicas: 3, directory: .}\n",
	"elsewhere.yaml": "test:\n  programs:\n    api: {command: serve, directory: missing}\n",
	"assigns.yaml":   "test:\n  programs:\n    api: {command: serve, environment: {KEY=s3cr3t: x}}\n",
	"typo.yaml":      "test:\n  programs:\n    api: {command: serve, replica: 2}\n",
}

func TestProgramsAndTheirReplayLines(t *testing.T) {
	for args, want := range map[string]string{
		"--procfile Procfile --scale web=3": "beat+web web=3,beat=1 [] --procfile Procfile --scale web=3 --migrate migrate",
		"--procfile Procfile --migrate own": "beat+web web=2,beat=1 [] --procfile Procfile --migrate own",
		"--scale mail=1":                    "api+mail api=2,mail=1 [DEBUG=1 NAME=a] --config holdfast.yaml --scale mail=1",

		"--procfile Procfile --real postgres://u@h/d": "beat+web web=2,beat=1 [] --procfile Procfile --real postgres://u@h/d",
	} {
		f, err := parsePrograms(t, programFiles, args)
		if err != nil {
			t.Fatalf("%s: %v", args, err)
		}
		replay := strings.ReplaceAll(strings.TrimPrefix(f.replay(nil), testPrefix()), "'", "")
		if got := fmt.Sprint(f.applicationName(), " ", f.Scales(), " ", f.Programs["api"].Variables(), " ", replay); got != want {
			t.Errorf("%s:\n got %s\nwant %s", args, got, want)
		}
	}
}

func TestProgramsThatAreRefused(t *testing.T) {
	for args, want := range map[string]string{
		"--procfile missing":              "--procfile missing: ",
		"--procfile Procfile -- sh":       "both a Procfile and a command",
		"--procfile Procfile --workers 2": "--scale NAME=2",
		"--procfile holdfast.yaml":        "line 1: the program test has no command",
		"--scale web=2 -- sh":             "--scale needs named programs",
		"--config elsewhere.yaml":         "missing of the program api does not exist",
		"--config typo.yaml":              `there is no key "replica"`,
		"--config assigns.yaml":           `the environment variable "KEY" cannot be set`,
	} {
		if _, err := parsePrograms(t, programFiles, args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}
