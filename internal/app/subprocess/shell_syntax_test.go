package subprocess

import "testing"

func TestRunsOneProgram(t *testing.T) {
	for script, want := range map[string]bool{
		"sh x.sh": true, `sh -c 'a; b' "$X" >out`: true, "sh x.sh 2>&1": true, "sh x.sh \\\n --flag": true,
		"sh $(b)": true,

		"sh a && sh b": false, "X=1 sh": false, "X=1": false, "exit 1": false, "sh | sh": false, "sh a\nsh b": false,
		"! sh a": false, "sh a &": false, "$SHELL a": false, ">out": false, "sh 'a": false, "": false,
		"sh a # it's first\nsh b # it's second": false,
	} {
		if runsOneProgram(script) != want {
			t.Errorf("%q: want %v", script, want)
		}
	}
}
