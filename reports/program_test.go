package reports

import "testing"

func TestAProgramsNameIsReplacedOnce(t *testing.T) {
	defer CallProgram(program)
	CallProgram("npx --no holdfast")
	const want = "npx --no holdfast test --help, or npx --no holdfast list"
	if got := AsCalled("npx --no holdfast test --help, or holdfast list"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
