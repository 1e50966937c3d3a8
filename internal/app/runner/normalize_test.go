package runner

import "testing"

func TestAGroupOfAUUIDIsNoProcessID(t *testing.T) {
	const token = "1ed128f4-3074-49c4-8a07-cccb06856868"
	got := replaceNumbers("host-3074-"+token+":3074", map[string]string{"3074": "<pid>"})
	if want := "host-<pid>-" + token + ":<pid>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
