package pauses

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func goLine(cycle, uptime int, ms float64) string {
	return fmt.Sprintf("gc %d @%d.000s 0%%: %g+2.0+0.040 ms clock, 0.2+0/2.0/0+0.1 ms cpu, 4->4->1 MB, 5 MB goal, 4 P\n", cycle, uptime, ms)
}

func gcLine(cycle, uptime, ms int) string {
	return fmt.Sprintf("[%d.000s][info][gc] GC(%d) Pause Full (System.gc()) 3M->1M(10M) %d.000ms\n", uptime, cycle, ms)
}

func safepointLine(uptime, ms int) string {
	return fmt.Sprintf("[%d.000s][info][safepoint] Safepoint \"G1CollectFull\", Time since last: 5 ns, At safepoint: 7 ns, Total: %d000000 ns, Threads: 0 runnable, 10 total\n", uptime, ms)
}

func nodeLine(isolate string, uptime int, kind string, ms int) string {
	return fmt.Sprintf("[%s] %8d ms: %s 17.1 (22.5) -> 14.5 (21.3) MB, pooled: 0.5 MB, %d.00 / 0.00 ms (average mu = 0.9) task;\n", isolate, uptime*1000, kind, ms)
}

const usingG1 = "[0.000s][info][gc] Using G1\n"

var logCases = []readCase{
	{"JDK 25 safepoints", safepointLine(0, 1) + safepointLine(3600, 14000), hourOfTwo},
	{"a pause and its safepoint", usingG1 + gcLine(0, 60, 13999) + safepointLine(60, 14000) + gcLine(1, 3600, 5) + safepointLine(3600, 6), hourOfTwo},
	{"two pauses in one safepoint", usingG1 + safepointLine(9, 1) + gcLine(0, 3592, 6000) + gcLine(1, 3600, 8000) + safepointLine(3600, 14000), hourOfTwo},
	{"safepoints in part of the log", usingG1 + gcLine(0, 5, 1) + safepointLine(600, 20) + gcLine(1, 3600, 14000), "3 in 1h0m0s, longest 14s"},
	{"a full pause inside a young one", usingG1 + gcLine(0, 5, 1) + gcLine(2, 3600, 13999) + gcLine(1, 3600, 14000), hourOfTwo},
	{"ZGC stalls", usingG1 + "[9.0s][info][gc] GC(0) Major Collection (Allocation Stall) 8M(10%)->26M(32%) 20.030s\n[9.0s][info][gc] Allocation Stall (pool (1)) 14000.000ms\n[3600.0s][info][gc] Relocation Stall (main) 2.1ms\n", hourOfTwo},
	{"generational ZGC", usingG1 + "[9.0s][info][gc,phases] GC(0) Y: Pause Mark Start (Major) 0.5ms\n[9.0s][info][gc,phases] GC(0) O: Concurrent Mark 99999.0ms\n[3600.0s][info][gc,phases] GC(1) y: Pause Mark End 14000.0ms\n", hourOfTwo},
	{"all decorators", "[2026-03-01T10:00:00.000+0000][0,005s][1772359200000ms][5ms][332705955971ns][5000000ns][vm][7][8][info ][gc   ] GC(0) Pause Remark 1M->1M(2M) 14000,000ms\n[2026-03-01T11:00:00.000+0000][3600,005s][1772362800000ms][3600005ms][3932705955971ns][3600005000000ns][vm][7][9][info ][gc   ] GC(1) Pause Remark 1M->1M(2M) 1,000ms\n", hourOfTwo},
	{"dates only", "[2026-03-01T10:00:00.000-0400][gc] GC(0) Pause Full (x) 3M->1M(10M) 14000ms\n[2026-03-01T11:00:00.000-0400][gc] GC(1) Pause Full (x)\n", "1 in 1h0m0s, longest 14s"},
	{"no decorators", "Using G1\nGC(0) Pause Remark 1M->1M(2M) 1.0ms\n", "error: pass --observed"},
	{"process IDs", "[0.0s][7] Using G1\n[0.0s][8] Using G1\n[3600.0s][7] GC(0) Pause Remark 14000.0ms\n[3600.0s][8] GC(0) Pause Remark 1.0ms\n", "2 in 2h0m0s, longest 14s"},
	{"thread IDs", "[0.0s][7] Using G1\n[1.0s][8] GC(0) Pause Remark 1.0ms\n[2.0s][9] GC(0) Concurrent Mark\n[3599.0s][9] GC(1) Concurrent Mark\n[3600.0s][8] GC(1) Pause Remark 14000.0ms\n", hourOfTwo},
	{"a restart", usingG1 + gcLine(0, 600, 14000) + usingG1 + gcLine(0, 3000, 1), hourOfTwo},
	{"rotated files out of order", gcLine(2, 2000, 1) + gcLine(3, 3800, 1) + usingG1 + gcLine(0, 9, 1) + gcLine(1, 1800, 14000), "4 in 1h0m0s, longest 14s"},
	{"a lost file", usingG1 + gcLine(0, 1, 1) + gcLine(1, 2, 1) + gcLine(2, 1800, 1) + gcLine(900, 88200, 1) + gcLine(901, 88201, 1) + gcLine(902, 90000, 14000), "6 in 1h0m0s, longest 14s"},
	{"only the long pauses", gcLine(0, 0, 1) + gcLine(900, 3600, 14000), hourOfTwo},
	{"unlabeled JVMs", gcLine(700, 86400, 1) + usingG1 + gcLine(701, 87600, 1) + gcLine(1, 1200, 1) + gcLine(702, 88800, 1), "error: several processes"},
	{"an impossible pause", usingG1 + gcLine(0, 1, 99999999), "error: line 2: JVM log"},
	{"JDK 8 over several lines", "0.000: [GC (Allocation Failure) 0.000: [ParNew\nDesired survivor size 1 bytes\n: 2K->1K(3K), 0.02 secs]0.1: [CMS0.2: [CMS-concurrent-mark: 0.005/90.060 secs] [Times: user=0.06 sys=0.02, real=90.06 secs]\n (concurrent mode failure): 4K->3K(9K), 13.9 secs] 6K->3K(9K), 14.0000000 secs] [Times: real=14.00 secs]\n" +
		"99.000: [GC concurrent-mark-end, 50.0 secs]\n3600.000: [GC pause (G1 Evacuation Pause) (young), 0.0200000 secs]\n   [GC Worker Start (ms): Min: 119.7]\n", hourOfTwo},
	{"JDK 8 with safepoints", "2026-03-01T10:00:00.000+0000: [Full GC (Ergonomics)  9K->1K(9K), 13.9990000 secs]\n2026-03-01T10:00:14.000+0000: Total time for which application threads were stopped: 14.0000000 seconds, Stopping threads took: 0.0000255 seconds\n2026-03-01T11:00:00.000+0000: [GC remark, 0.0000141 secs]\n", hourOfTwo},
	{"JDK 8 real time", "0.000: [GC (Allocation Failure) 15K->4K(29K), 0.0100000 secs] [Times: user=0.01 sys=0.00, real=14.00 secs]\n3600.000: [GC remark, 0.01 secs]\n", hourOfTwo},
	{"JDK 8 real time of G1", "0.000: [GC pause (young), 0,0100000 secs]\n   [Eden: 1M(2M)->0B(2M)]\n [Times: user=0,01 sys=0,00, real=14,00 secs]\n3600.000: [GC remark, 0,01 secs]\n", hourOfTwo},
	{"JDK 8 real time and its safepoint", "0.000: [GC 15K->4K(29K), 0.01 secs] [Times: user=0.01 sys=0.00, real=14.00 secs]\n14.000: Total time for which application threads were stopped: 14.0000000 seconds\n3600.000: [GC remark, 0.01 secs]\n", hourOfTwo},
	{"JDK 8 rounded and concurrent real time", "0.000: [GC 15K->4K(29K), 14.0 secs] [Times: user=0.01 sys=0.00, real=14.01 secs]\n3600.000: [GC 15K->4K(29K), 0.01 secs]\n3600.000: [CMS-concurrent-mark: 0.1/90.0 secs]\n [Times: user=0.01 sys=0.00, real=90.00 secs]\n", hourOfTwo},
	{"OpenJ9", `<verbosegc version="1">
<exclusive-start id="1" timestamp="2026-03-01T10:00:00.000" intervalms="99999.000">
  <response-info timems="4000.000" idlems="0.030" />
</exclusive-start>
<exclusive-end id="2" timestamp="2026-03-01T10:00:10.000" durationms="10000.000" />
<exclusive-end id="4" timestamp="2026-03-01T11:00:00.000" durationms="20.000" />
`, hourOfTwo},
	{"node 26", nodeLine("8:0x5a", 0, "Scavenge", 1) + nodeLine("8:0x5a", 3600, "Incremental Mark-Compact", 14000), hourOfTwo},
	{"node on Windows", nodeLine("8:000001F2A3B4", 0, "Minor Mark-Sweep", 1) + "[8:000001F2A3B4:0] 3600000 ms: pause=14000.0 mutator=14.3 gc=mc\n", hourOfTwo},
	{"node workers", nodeLine("8:0x1", 0, "Scavenge", 1) + nodeLine("8:0x2", 0, "Scavenge", 1) + nodeLine("8:0x1", 3000, "Scavenge", 14000) + nodeLine("8:0x2", 600, "Scavenge", 1), "4 in 1h0m0s, longest 14s"},
	{"node out of memory", nodeLine("8:0x1", 100, "Scavenge", 1) + nodeLine("8:0x1", 3700, "Mark-Compact", 14000) + "<--- Last few GCs --->\n" + nodeLine("8:0x1", 100, "Scavenge", 1) + nodeLine("8:0x1", 3700, "Mark-Compact", 14000), hourOfTwo},
	{"Go among other output", "listening\n" + goLine(1, 0, 1) + "GET /\napp " + goLine(2, 3600, 14000), "4 in 1h0m0s, longest 14s"},
	{"Go leak detection", goLine(1, 0, 1) + strings.Replace(goLine(2, 3600, 14000), "%:", "% (checking for goroutine leaks):", 1), "4 in 1h0m0s, longest 14s"},
	{"a torn Go line", goLine(1, 0, 1) + strings.Replace(goLine(2, 9, 14000), "@", "@2026/03/01 10:00:00 served\n", 1) + goLine(3, 3600, 1), "6 in 1h0m0s, longest 14s"},
	{"a tear between phases", goLine(1, 0, 1) + "gc 2 @9.000s 0%: 14000+served\n99000+0.040 ms clock\n" + goLine(3, 3600, 1), "6 in 1h0m0s, longest 14s"},
	{"half a last line", goLine(1, 0, 1) + goLine(2, 3600, 14000) + "gc 3 @4.0", "4 in 1h0m0s, longest 14s"},
	{"mostly torn", goLine(1, 0, 1) + "gc 2 @x\ngc 3 @x\n", "error: line 2: Go gctrace: this line is damaged"},
	{"unlabeled Go replicas", goLine(1, 0, 1) + goLine(700, 86400, 1) + goLine(2, 1800, 14000) + goLine(701, 88200, 1), "8 in 1h0m0s, longest 14s"},
	{"two histogram tags", "Tag=A,0.1,1.0,2.5,HISTF\nTag=B,0.1,1.0,9,HISTF\nTag=A,1.1,1.0,3.5,HISTF\n", "2 in 2s, longest 3.5ms"},
	{"wide histogram intervals", "\"StartTimestamp\",\n0,3600,12,HIST\n", "error: line 2: HdrHistogram log: the interval is 3600 s"},
}

func TestLogs(t *testing.T) { checkRead(t, logCases) }

var framingCases = []readCase{
	{"compose replicas", "web-1  | " + goLine(700, 86400, 1) + "\x1b[33mweb-2  | \x1b[0m" + goLine(1, 0, 1) + "web-1  | " + goLine(701, 90000, 14000) + "web-2  | " + goLine(2, 3600, 1), "8 in 2h0m0s, longest 14s"},
	{"two runtimes", "a | " + usingG1 + "b | " + goLine(1, 0, 1) + "a | " + gcLine(0, 1800, 14000) + "b | " + goLine(2, 1800, 1), "5 in 1h0m0s, longest 14s"},
	{"CRI streams", "2026-03-01T10:00:00Z stdout F " + usingG1 + "2026-03-01T11:00:00Z stdout P [3600.0s][gc] GC(0) Pause Remark 14\n2026-03-01T11:00:00Z stderr F other\n2026-03-01T11:00:00Z stdout F 000.0ms\n", "1 in 1h0m0s, longest 14s"},
	{"collector times only", "2026-03-01T10:00:00Z GC(0) Pause Remark 1.0ms\n2026-03-01T11:00:00Z GC(1) Pause Remark 14000.0ms\n", hourOfTwo},
	{"unlabeled JVMs with times", "2026-03-01T10:00:00Z " + gcLine(1, 100, 1) + "2026-03-01T10:00:01Z " + gcLine(700, 86400, 1) + "2026-03-01T10:30:00Z " + gcLine(2, 1900, 14000) + "2026-03-01T10:30:01Z " + gcLine(701, 88200, 1), "4 in 1h0m0s, longest 14s"},
	{"a log shipper", `{"log":"[0.0s][gc] Using G1"}` + "\n" + `{"log":"[3600.0s][gc] GC(0) Pause Remark 14000.0ms"}` + "\n", "1 in 1h0m0s, longest 14s"},
}

func TestFraming(t *testing.T) { checkRead(t, framingCases) }

// Wrapping a log, and splitting its lines where the framing allows, changes nothing.
func TestFramingIsTransparent(t *testing.T) {
	const at = "2026-03-01T10:00:00.000000000Z"
	docker := func(text string) string {
		b, err := json.Marshal(map[string]string{"log": text, "stream": "stderr", "time": at})
		if err != nil {
			t.Fatal(err)
		}
		return string(b) + "\n"
	}
	framings := map[string]func(head, tail string) string{
		"docker":  func(a, b string) string { return docker(a) + docker(b) },
		"CRI":     func(a, b string) string { return at + " stderr P " + a + "\n" + at + " stderr F " + b },
		"kubectl": func(a, b string) string { return "[pod/web-5d/app] " + at + " " + a + b },
		"compose": func(a, b string) string { return "web-1  | " + at + " " + a + b },
		"syslog":  func(a, b string) string { return "Mar  1 10:00:00 host app[7]: " + a + b },
	}
	rng := rand.New(rand.NewPCG(1, 1))
	for _, c := range logCases {
		if strings.HasPrefix(c.want, "error") || !strings.HasSuffix(c.text, "\n") {
			continue
		}
		for name, frame := range framings {
			var text strings.Builder
			for l := range strings.Lines(c.text) {
				i := 1 + rng.IntN(len(l)-1)
				text.WriteString(frame(l[:i], l[i:]))
			}
			if got := brief(Read(strings.NewReader(text.String()), 0)); got != c.want {
				t.Errorf("%s in %s: got %s, want %s\n%s", c.name, name, got, c.want, &text)
			}
		}
	}
}

// However the lines of unlabeled processes are interleaved, the time covered is never
// overstated.
func TestInterleavingNeverAddsTime(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for round := range 150 {
		write := []func(cycle, uptime int) string{
			func(c, u int) string { return goLine(c, u, 1) },
			func(c, u int) string { return gcLine(c, u, 1) },
			func(_, u int) string { return safepointLine(u, 1) },
		}[round%3]
		const lines, step = 20, 100
		processes, text := 2+rng.IntN(3), ""
		age := rng.Perm(1000)
		for i := range lines {
			for _, p := range rng.Perm(processes) {
				text += write(age[p]*50+i+1, (age[p]*50+i)*step)
			}
		}
		l, err := Read(strings.NewReader(text), 0)
		truth := time.Duration(processes*(lines-1)*step) * time.Second
		if l.Observed > truth || round%3 == 0 && l.Observed != truth {
			t.Fatalf("covers %v (%v), but the processes ran for %v:\n%s", l.Observed, err, truth, text)
		}
	}
}

func TestInputSummary(t *testing.T) {
	for text, want := range map[string]string{
		"listening\n" + goLine(1, 0, 1) + "gc 2 @9.000s 0%: 1served\n+2.0+x\n" + goLine(3, 60, 2): "{ Go gctrace pauses 4 3.08ms 2ms 1m0s 1 1 3 2 [] }",
		usingG1 + "[60.0s][info][gc] GC(0) Major Collection (Warmup)\n":                           "no pauses at all",
	} {
		if l, err := Read(strings.NewReader(text), 0); err != nil || !strings.Contains(fmt.Sprint(l.Inputs), want) {
			t.Errorf("%q: got %v, %v; want %s", text, l.Inputs, err, want)
		}
	}
}
