//go:build integration && !js

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// The WebAssembly build gives the same answer and history, byte for byte.
func TestWebAssemblyGivesTheSameRuns(t *testing.T) {
	node, err := exec.LookPath("node")
	needs.Met(t, err)
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	support := filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js")
	program := filepath.Join(t.TempDir(), "holdfast.wasm")
	build := exec.Command("go", "build", "-trimpath", "-o", program, ".") // the same flags as the site's build, to share the build cache
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, request := range []string{
		`{"scenario":"kleppmann-gc-pause","lock":"basic","seed":1}`,
		`{"scenario":"kleppmann-gc-pause","lock":"redlock","seed":7,"ttl_ms":3000}`,
		`{"scenario":"calm","lock":"reference","seed":2}`,
	} {
		var said bytes.Buffer
		play := exec.Command(node, filepath.Join("testdata", "play.js"), support, program, request)
		play.Stderr = &said
		got, err := play.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s", request, err, said.String())
		}
		want := append(answer(t.Context(), []byte(request)), '\n')
		if !bytes.Equal(got, want) {
			t.Errorf("%s: WebAssembly answers otherwise than this system:\n%.2000s\n%.2000s", request, got, want)
		}
		var a Answer
		if err := json.Unmarshal(got, &a); err != nil || a.Run == nil || a.Run.Ops == 0 || !strings.Contains(a.History, a.Run.Lock) {
			t.Errorf("%s: no run in %.500s", request, got)
		}
		t.Logf("%s: %s", request, strings.TrimSpace(said.String()))
	}
}
