package mutate

import (
	"slices"
	"strings"
	"testing"
)

func TestVariantsChangeOneLineEach(t *testing.T) {
	for path, c := range map[string]struct {
		source string
		want   []string
	}{
		"lock.py": {
			"  if held:\n    # return True\n    self.ttl = ttl * 1000\n",
			[]string{"if True:", "if False:", "pass", "self.ttl = ttl * 500", "self.ttl = ttl * 3000"},
		},
		"lock.js": {
			"if(ok) {\n\tend = start - drift;\n\tlist = [\n\t\t1];\n\nexports.a = a;\n",
			[]string{"if (true) {", "if (false) {", ";", "end = start + drift;", "end = start - 0;"},
		},
		"extend.lua": {
			"if v == ARGV[1] then\n  redis.call('PEXPIRE', k, t)\nend\nreturn 0\n",
			[]string{
				"if true then", "if false then", "if v then", "redis.call('EXPIRE', k, t)", "tonumber(1)", "return 1",
			},
		},
	} {
		var got []string
		for _, variant := range Variants(path, c.source, nil) {
			for line := range strings.Lines(variant.Source) {
				if !strings.Contains(c.source, "\n"+line) && !strings.HasPrefix(c.source, line) {
					got = append(got, strings.TrimSpace(line))
				}
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s has the changed lines %q, want %q", path, got, c.want)
		}
	}
}

func TestVariantsAreNamedByTheirDeclaration(t *testing.T) {
	const source = "    def owned(self):\n        return True\n" +
		"    def release(self):\n        return True\n        return True\n"
	var got []string
	for _, variant := range Variants("lock.py", source, []string{"owned"}) {
		got = append(got, variant.Name)
	}
	want := []string{"release: return True => invert", "release: return True => invert (2)"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
