package redislua

import "testing"

// An endless script is aborted, and the Lua state stays usable.
func TestEndlessScripts(t *testing.T) {
	run := runner(t)
	for _, script := range []string{
		"while true do end", "repeat until false", "for i = 1, 1e15 do end", "while true do pcall(error) end",
		"local function f(n) return n < 2 and n or f(n - 1) + f(n - 2) end return f(60)", "loadstring('while true do end')()",
		"coroutine.wrap(function() while true do end end)()", "coroutine.resume(coroutine.create(function() while true do end end)) while true do end",
	} {
		if got := run(t, script); got != nil {
			t.Errorf("%s: %q", script, got)
		}
		if got := run(t, "local n = 0 for i = 1, 9 do n = n + i end return n"); len(got) != 1 || got[0] != "45" {
			t.Errorf("after %s: %q", script, got)
		}
	}
}
