package runner

import "testing"

func TestAGroupOfAUUIDIsNoProcessID(t *testing.T) {
	const token = "1ed128f4-3074-49c4-8a07-cccb06856868"
	got := replaceNumbers("host-3074-"+token+":3074", map[string]string{"3074": "<pid>"})
	if want := "host-<pid>-" + token + ":<pid>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALengthOrAFractionOfASecondIsNoProcessID(t *testing.T) {
	const request = "*1\r\n$3074\r\n1767225601.3074 worker-1."
	got := replaceNumbers(request+"3074", map[string]string{"3074": "<pid>"})
	if want := request + "<pid>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
