package subprocess

import (
	"os"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// zones returns the offsets from UTC that the environments of the programs name.
func (g *group) zones() (offsets []time.Duration) {
	for _, p := range g.programs {
		offsets = append(offsets, offsetOf(slices.Concat(os.Environ(), p.Variables())))
	}
	slices.Sort(offsets)
	return slices.Compact(offsets)
}

// offsetOf returns the offset that the C library finds for an environment when the runs begin.
func offsetOf(env []string) time.Duration {
	setting := "/etc/localtime"
	for _, entry := range env {
		if value, ok := strings.CutPrefix(entry, "TZ="); ok {
			setting = strings.TrimPrefix(value, ":")
		}
	}
	zone, err := time.LoadLocation(setting)
	if err != nil {
		zone, err = time.LoadLocationFromTZData("", zoneData(setting))
	}
	if err != nil {
		return 0
	}
	_, seconds := trace.Epoch.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}

// zoneData returns the content of a zone's file, or else a file that has only a POSIX rule such as CST-8.
func zoneData(setting string) []byte {
	if strings.HasPrefix(setting, "/") {
		data, _ := os.ReadFile(setting) // without it, the zone is UTC
		return data
	}
	// As in RFC 8536, a header and one type of time come twice, and then the rule.
	header := "TZif2" + strings.Repeat("\x00", 31) + "\x00\x00\x00\x01\x00\x00\x00\x01"
	block := header + strings.Repeat("\x00", 7)
	return []byte(block + block + "\n" + setting + "\n")
}
