package cli

import (
	"path/filepath"
	"testing"
)

func TestOnlyTheSameCommandHasTheSameResult(t *testing.T) {
	dirOf := func(deps *dependencies, args ...string) string {
		cmd := newGate(streams{deps: deps})
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		locks, _ := cmd.Flags().GetStringSlice("lock") // the gate has that flag
		return filepath.ToSlash(resultNameOf(cmd, "gate", locks[0], "gate --lock %s").in("runs", deps).path)
	}
	usual := &dependencies{}
	plain, quick := dirOf(usual, "--lock=a.yaml", "--format=json", "--quiet"), dirOf(usual, "--lock=a.yaml", "--quick")
	if plain != "runs/gate/a" || quick != dirOf(usual, "--quick", "--lock", "a.yaml", "-o", "gate.json") {
		t.Errorf("the order of flags, or a flag for output, has changed %s or %s", plain, quick)
	}
	seen := map[string]bool{}
	for _, dir := range []string{
		plain, quick, dirOf(usual, "--lock=old/a.yaml"), dirOf(usual, "--lock=a.yaml", "--shard=1/2"),
		dirOf(usual, "--lock=a.yaml", "--update-baseline"), dirOf(&dependencies{own: &ownSet{}}, "--lock=a.yaml"),
	} {
		if seen[dir] {
			t.Errorf("two commands have the directory %s", dir)
		}
		seen[dir] = true
	}
}
