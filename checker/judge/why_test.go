package judge

import "testing"

func TestWhyFailedSkipsNodesVersion(t *testing.T) {
	const output = "it exited; its standard error:\n  throw err\n\nError: Connection is closed.\n    at close (a.js:1)\n\nNode.js v20.20.2"
	if got, want := WhyFailed(output), "it exited; its standard error: Error: Connection is closed."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestWhyFailedSkipsAStackTrace(t *testing.T) {
	for cause, trace := range map[string]string{
		"PHP Fatal error:  Uncaught Error: Class \"Redis\" not found in a.php:3": "Stack trace:\n#0 {main}\n  thrown in a.php on line 3",
		"Exception in thread \"main\" java.lang.NoClassDefFoundError: Jedis":     "\tat Lock.open(Lock.java:9)\n\tat Lock.main(Lock.java:5)",
		"Exception in thread \"main\" java.lang.IllegalStateException: no pool":  "\tat Lock.open(Lock.java:9)\nCaused by: java.io.IOException\n\t... 3 more",
	} {
		if got, want := WhyFailed("its standard error:\na log line\n"+cause+"\n"+trace), "its standard error: "+cause; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
