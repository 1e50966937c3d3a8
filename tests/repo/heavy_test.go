package repo

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// TestFewQuickTestsAreHeavy limits the untagged test binaries that link package harness, and with it
// every built-in lock and every real server. Linking one takes ten times as long as linking a small one.
func TestFewQuickTestsAreHeavy(t *testing.T) {
	allowed := []string{"campaign", "cli", "harness", "tests/verdicts"}
	enterRoot(t)
	const format = `{{if eq .Name "main"}}{{.ImportPath}} {{join .Deps " "}}{{end}}`
	out, err := exec.Command("go", "list", "-test", "-f", format, "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	var heavy []string
	for line := range strings.Lines(string(out)) {
		binary, dependencies, _ := strings.Cut(line, " ")
		pkg, isTest := strings.CutSuffix(binary, ".test")
		if isTest && slices.Contains(strings.Fields(dependencies), module+"/harness") {
			heavy = append(heavy, strings.TrimPrefix(pkg, module+"/"))
		}
	}
	if !slices.Contains(heavy, "cli") {
		t.Fatalf("cli is not among the heavy packages %q: the go command was asked for something else", heavy)
	}
	for _, pkg := range heavy {
		if !slices.Contains(allowed, pkg) {
			t.Errorf("the quick tests of %s link package harness: import campaign/runs and impl/own instead, "+
				"or give the files the build tag of their tier", pkg)
		}
	}
}
