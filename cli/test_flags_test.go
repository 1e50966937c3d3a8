package cli

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// parseTestFlags validates flags together with further lines of the section "test".
func parseTestFlags(t *testing.T, section string, args ...string) (*testFlags, error) {
	t.Helper()
	config := t.TempDir() + "/holdfast.yaml"
	put(t, config, "test:\n  once: x\n  "+section+"\n")
	f, cmd := &testFlags{}, &cobra.Command{}
	f.add(cmd)
	f.Command = os.Args[:1]
	if err := cmd.ParseFlags(append(args, "--config", config)); err != nil {
		t.Fatal(err)
	}
	return f, f.validate(cmd)
}

func TestRequestOption(t *testing.T) {
	for _, c := range []struct {
		section    string
		args, want []string
	}{
		{"request: curl -d a,b h", nil, []string{"curl -d a,b h"}},
		{"request: [a, b]", nil, []string{"a", "b"}},
		{"request: a", []string{"--request", "b,c", "--request", "d"}, []string{"b,c", "d"}},
		{"request: [a, ' ']", nil, nil},
		{"", []string{"--request", "a", "--request", ""}, nil},
	} {
		f, err := parseTestFlags(t, c.section, c.args...)
		if c.want == nil {
			if err == nil || !strings.Contains(err.Error(), "--request is empty") {
				t.Errorf("%q %q: %v", c.section, c.args, err)
			}
			continue
		}
		if search, _ := f.search(); err != nil || !slices.Equal(f.Requests, c.want) || search.Requests != len(c.want) {
			t.Errorf("%q %q: %d requests %q, %v", c.section, c.args, search.Requests, f.Requests, err)
		}
	}
}
