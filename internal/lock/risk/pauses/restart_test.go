package pauses

import (
	"fmt"
	"testing"
	"time"
)

const month = 30 * day

// dated is a JVM log line with only the time decorator.
func dated(seconds int, message string) string {
	return fmt.Sprintf("[%s][gc] %s\n", time.Unix(int64(1772323200+seconds), 0).UTC().Format(time.RFC3339), message)
}

// datedPauses spreads pauses with the given collection numbers over half an hour.
func datedPauses(from int, numbers ...int) (text string) {
	for i, n := range numbers {
		text += dated(from+i*1800/(len(numbers)-1), fmt.Sprintf("GC(%d) Pause Young 1.0ms", n))
	}
	return text
}

func TestRestarts(t *testing.T) {
	j9 := func(id int, at string) string {
		return fmt.Sprintf("<exclusive-end id=\"%d\" timestamp=\"2026-03-%s:00.000\" durationms=\"1.0\" />\n", id, at)
	}
	nanos := func(seconds, number int) string {
		return fmt.Sprintf("[%d000000000ns][gc] GC(%d) Pause Young 1.0ms\n", seconds, number)
	}
	const four, six = "4 in 1h0m0s, longest 1ms", "6 in 1h0m0s, longest 1ms"
	checkRead(t, []readCase{
		{"a month apart", datedPauses(0, 28, 29, 30) + datedPauses(month, 0, 1, 2), six},
		{"a minute apart", datedPauses(0, 28, 29, 30) + datedPauses(1860, 0, 1, 2), six},
		{"newest file first", datedPauses(month, 0, 1, 2) + datedPauses(0, 28, 29, 30), six},
		{"short runs", datedPauses(0, 0, 1) + datedPauses(month, 0, 1), four},
		{"the same number", datedPauses(0, 0, 1) + datedPauses(month, 1, 2), four},
		{"a line before the first collection", datedPauses(0, 29, 30) + dated(month, "Heap Region Size: 1M") + dated(month+1800, "GC(0) Pause Young 1.0ms"), "3 in 1h0m0s, longest 1ms"},
		{"a line before the collector's name", datedPauses(0, 29, 30) + dated(month, "CardTable entry size: 512") + dated(month, "Using G1") + datedPauses(month, 0, 1), four},
		{"a concurrent cycle", dated(0, "GC(0) Concurrent Mark Cycle") + datedPauses(0, 1, 2, 3) + dated(1830, "GC(0) Pause Remark 1.0ms") + dated(1860, "GC(0) Concurrent Mark Cycle 1860000.0ms") + dated(3600, "GC(4) Pause Young 1.0ms"), "5 in 1h0m0s, longest 1ms"},
		{"System.nanoTime", nanos(100, 29) + nanos(1900, 30) + nanos(month, 0) + nanos(month+1800, 1), four},
		{"OpenJ9", j9(500, "01T10:00") + j9(510, "01T10:30") + j9(12, "31T10:00") + j9(22, "31T10:30"), four},
		{"a table with uptimes", "time,uptime,pause_ms\n2026-03-31T10:30:00Z,1805,1\n2026-03-01T10:00:00Z,5,1\n2026-03-01T10:30:00Z,1805,1\n2026-03-31T10:00:00Z,5,1\n", four},
		{"a table with uptimes that fall behind", "time,uptime_s,pause_ms\n2026-03-01T10:00:00Z,5,1\n2026-03-01T10:30:00Z,1805,1\n2026-03-31T10:00:00Z,2000,1\n2026-03-31T10:30:00Z,3800,1\n", four},
	})
}
