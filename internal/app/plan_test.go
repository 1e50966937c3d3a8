package app

import "testing"

func TestServicePlans(t *testing.T) {
	for text, want := range map[string]string{
		"0s,1ms,2ms/1s":                   "0s@1,2ms@1/1s",
		"0s@2,1ms,2ms/1s":                 "0s@2,2ms@2/1s",
		"0s+1ms+2ms/1s/w3/slow-call/4/1s": "0s@1+2ms@1/1s/w2/slow-call/4/1s",
		"0s@2+1ms@2/1s":                   "0s@2/1s",
	} {
		p, err := ParsePlan(text)
		if err != nil || p.String() != text {
			t.Fatalf("%s is read as %s: %v", text, p, err)
		}
		if got := p.without(2, 2).String(); got != want {
			t.Errorf("%s without w2 is %s, want %s", text, got, want)
		}
	}
	for _, text := range []string{"0s+1s,2s/1s", "0s,1s@2/1s", "0s@0/1s", "0s@x/1s", "0s+0s/1s/w2/crash/1/0s"} {
		if p, err := ParsePlan(text); err == nil {
			t.Errorf("%s is accepted as %s", text, p)
		}
	}
}
