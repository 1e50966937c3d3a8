package subprocess

import (
	"testing"
	"time"
	_ "time/tzdata" // the machine may have no zones
)

func TestOffsetOfAnEnvironment(t *testing.T) {
	for setting, want := range map[string]string{
		"": "0s", "UTC": "0s", "CST-8": "8h", "<+0545>-5:45": "5h45m", "NST3:30NDT,M3.2.0,M11.1.0": "-3h30m",
		"AEST-10AEDT,M10.1.0,M4.1.0/3": "11h", "Asia/Kolkata": "5h30m", ":America/New_York": "-5h", "/no/zone": "0s",
	} {
		offset, _ := time.ParseDuration(want)
		if got := offsetOf([]string{"TZ=EET-2", "TZ=" + setting}); got != offset {
			t.Errorf("TZ=%s: got %v, want %v", setting, got, offset)
		}
	}
}
