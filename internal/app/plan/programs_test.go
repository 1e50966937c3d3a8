package plan

import "testing"

func TestPlansNameReplicas(t *testing.T) {
	for text, worker := range map[string]int{
		"0s,1s/9s/web=2,beat=1,mail=2/mail.2/crash/3/0s":              5,
		"0s/9s/web=2,beat=1,mail=2/dirs/web.2/pause-before/1s/5s":     4,
		"0s/9s/cold=1,order=1/order.1/crash/1/0s/w3/pause-after/2/1s": 3, // w3 is the restart
		"0s+0s/9s/web=2,mail=1":                                       0,
		"0s,1s,2s=1/9s/web=3,mail=1":                                  0,
		"0s,9s/1m0s/job=2,mail=1/cold/order/1.3":                      0,
		"0s/9s/job=1,mail=1/job.1/crash/1/0s/no-restart/probe/1m0s":   1,
		"0s/9s/w1/crash/1/0s/restart/w2/crash/1/0s":                   2,
		"0s/9s/w1=1,w2=1/w2/crash/1/0s":                               2,
		"0s/9s/web=2,mail=2/order/4x2.1":                              0,
	} {
		p, err := Parse(text)
		if err != nil || p.String() != text || p.Last().Worker != worker {
			t.Errorf("%s is read as %s, with a fault for worker %d: %v", text, p, p.Last().Worker, err)
		}
	}
	for _, text := range []string{
		"0s/9s/web=2/web.3/crash/1/0s", "0s/9s/web=2/mail.1/crash/1/0s", "0s/9s/web.1/crash/1/0s", "0s/9s/web=0",
		"0s/9s/web=1,web=1", "0s/9s/web=7,mail=6", "0s/9s/restart", "0s/9s/web=1,mail=1/w3/crash/1/0s",
		"0s/9s/web=1,mail=1/web.1/crash/1/0s/w3/crash/2s/0s", "0s,0s/9s/w1/crash/1/0s/w2/crash/1/0s/restart",
		"0s/9s/w1/crash/1/0s/w2/crash/1/0s", "0s+0s/9s/w1/slow-call/1/1s/restart",
	} {
		if p, err := Parse(text); err == nil {
			t.Errorf("%s is accepted as %s", text, p)
		}
	}
}

func TestWhichReplicasRestart(t *testing.T) {
	for text, want := range map[string][2]bool{
		"0s,0s/9s/w1/crash/1/0s":                  {false, false},
		"0s,0s/9s/w1/crash/1/0s/restart":          {true, false},
		"0s/9s/job=2":                             {false, false},
		"0s/9s/job=2/job.1/crash/1/0s":            {true, true},
		"0s/9s/job=2/job.1/crash/1/0s/no-restart": {false, false},
	} {
		p, err := Parse(text)
		if got := [2]bool{p.Restarts(1), p.Restarts(2)}; err != nil || got != want {
			t.Errorf("%s restarts %v, want %v: %v", text, got, want, err)
		}
	}
}

func TestAFaultKeepsItsReplicaWhenAnotherIsDropped(t *testing.T) {
	p, err := Parse("0s/9s/web=2,beat=1,mail=2/mail.2/crash/3/0s")
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"0s/9s/web=1,beat=1,mail=2/mail.2/crash/3/0s", "", ""} {
		if got, ok := p.WithoutReplica(i); ok != (want != "") || (ok && got.String() != want) {
			t.Errorf("program %d: got %s and %v, want %q", i, got, ok, want)
		}
	}
}
