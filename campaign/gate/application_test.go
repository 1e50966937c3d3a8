package gate

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"
)

func TestReadApplication(t *testing.T) {
	dir := t.TempDir()
	const all = `{name: shop, baseline: known.json, seed: 0,
  test: {command: [a], request: r, setup: s, check: c, once: o,
  real: p, clone-databases: true, redis: h, topology: cluster, server: bin/valkey, workers: 2, for: 1s, grace: 2s,
  lock-key: k, orders: 0, faults: 2, fenced: true, fail-on: limit}}`
	for text, want := range map[string]*Application{
		"runs: [{}]":           nil,
		"test: {command: a b}": {Command: []string{"sh", "-c", "a b"}, Seed: 1},
		all: {
			Name: "shop", Baseline: filepath.Join(dir, "known.json"), Command: []string{"a"}, Requests: []string{"r"},
			Setup: "s", Check: "c", Once: "o", Real: []string{"p"}, CloneDatabases: true, Redis: []string{"h"},
			Topology: "cluster", Server: filepath.Join(dir, "bin/valkey"), Workers: 2, For: time.Second,
			Grace: 2 * time.Second, LockKeys: []string{"k"}, Orders: new(0), Faults: 2, Fenced: true, FailOn: "limit",
		},
	} {
		path := filepath.Join(dir, FileName)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadApplication(path); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %+v, %v\nwant %+v", text, got, err, want)
		}
	}
}
