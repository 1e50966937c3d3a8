package cli

import (
	"testing"
)

func TestStudyUsage(t *testing.T) {
	for _, tt := range []struct {
		args []string
		say  string
	}{
		{args: []string{"study"}, say: "takes one study"},
		{args: []string{"study", "redlok"}, say: `did you mean "redlock"?`},
		{args: []string{"study", "redlock", "--seeds", "7"}, say: "must be between 8 and 1000"},
		{args: []string{"study", "redlock", "--seeds", "1001"}, say: "must be between 8 and 1000"},
		{args: []string{"study", "redlock", "--out", ""}, say: "--out is empty"},
	} {
		invoke(t, tt.args...).want(t, exitUsage, tt.say)
	}
}
