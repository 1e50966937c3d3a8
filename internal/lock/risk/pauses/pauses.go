// Package pauses reads process pauses from garbage collector logs and CSV files, and lock
// hold times from CSV files. It knows nothing about locks; package risk estimates what
// the pauses do to one.
//
// Every input takes the same path. Container log framing is removed (lines.go), a parser
// for each format extracts durations and timestamps (timestamp.go), and one timeline per
// process yields the time covered (timeline.go). Overstating that time would make a lock
// look safer than it is, so an input that can be read in two ways is refused.
//
// A log may be gzipped or UTF-16, and have 4 GiB in lines of up to 1 MiB. Its lines may be wrapped by Docker,
// Kubernetes or syslog, and mixed with other output. Damaged lines are skipped and counted, and a log in which most are
// damaged is refused. The time covered runs from the first to the last line of each process, without the gaps that
// restarts and missing files leave. Only uptimes, collection numbers and startup lines show a restart.
//
// These count as pauses:
//
//   - In HotSpot: safepoints, GC pauses outside a logged safepoint, and ZGC's allocation and relocation stalls. With
//     -Xlog:gc alone, ZGC logs stalls but no pauses. In JDK 8, a collection's real= time counts if it is over 20 ms
//     longer. Shenandoah's pacing delays do not count.
//   - In OpenJ9: each exclusive-end, plus the time to stop the threads if that is 10 ms or more.
//   - In Go: the two stop-the-world phases, but no GC assists.
//   - In Node.js: each collection.
//   - In jHiccup and HdrHistogram logs: the longest stall of each interval.
package pauses

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/files/infile"
)

// Log holds the pauses of one or more log files.
type Log struct {
	// Kinds names the formats that were read.
	Kinds []string
	// Observed is the time covered, summed over all processes.
	Observed time.Duration
	// Lengths are the pause durations in increasing order.
	Lengths []time.Duration
	// Inputs describes what was read from each file.
	Inputs []Input
}

// Input summarizes one file, so that users can check that it was read as they meant.
type Input struct {
	// File is the path; it is empty for input from an [io.Reader].
	File   string `json:"file,omitempty"`
	Format string `json:"format"`
	// Of is "pauses" or "holds". Count, Total and Longest describe them.
	Of      string        `json:"of"`
	Count   int           `json:"count"`
	Total   time.Duration `json:"total_ns"`
	Longest time.Duration `json:"longest_ns"`
	// Covered is the time covered, summed over Processes. A restart begins a new process.
	Covered   time.Duration `json:"covered_ns"`
	Processes int           `json:"processes,omitempty"`
	// Skipped counts damaged lines that may have held a pause, and FirstSkipped is the
	// number of the first. Unrelated counts other output, such as the application's.
	Skipped      int `json:"skipped_lines"`
	FirstSkipped int `json:"first_skipped_line,omitempty"`
	Unrelated    int `json:"unrelated_lines"`
	// Notes lists assumptions and warnings.
	Notes []string `json:"notes,omitempty"`
	// Warning is an assumption that would make the estimate far too low if it were wrong.
	Warning string `json:"warning,omitempty"`
}

// Longest is the longest pause or hold that is accepted. Anything longer is a wrong unit.
const Longest = 24 * time.Hour

// A parser extracts the pauses of one log format. It is offered every line of a file,
// because the output of several runtimes may share one stream.
type parser interface {
	// parse reports whether the line belongs to the format. An error refuses the file.
	parse(l line) (bool, error)
	// finish is called after the last line.
	finish() *tally
}

type format struct {
	name      string
	newParser func() parser
}

const csvFormat = "CSV"

var formats = []format{
	{"HdrHistogram log", func() parser { return &histogramParser{} }},
	{"JVM log", func() parser { return &hotspotParser{jvms: map[string]*jvm{}} }},
	{"OpenJ9 verbose GC", func() parser { return &openJ9Parser{sources: map[string]*openJ9State{}} }},
	{"Go gctrace", func() parser { return &gctraceParser{torn: map[string]bool{}} }},
	{"node --trace-gc", func() parser { return &v8Parser{last: map[string]float64{}, crashed: map[string]bool{}} }},
}

// Kinds returns the names of the supported formats.
func Kinds() []string {
	var names []string
	for _, f := range formats {
		names = append(names, f.name)
	}
	return append(names, csvFormat)
}

// ErrUntimed is wrapped by the error for a log whose duration cannot be determined.
var ErrUntimed = errors.New("cannot determine how much time the log covers")

// ReadFile reads a log file. If the time that it covers cannot be determined from the
// file, observed is used instead; if that is zero, the error wraps [ErrUntimed].
func ReadFile(path string, observed time.Duration) (Log, error) {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return Log{}, fmt.Errorf("read pauses: %w", err)
	}
	defer f.Close()
	l, err := Read(f, observed)
	if err != nil {
		return Log{}, fmt.Errorf("read pauses: %s: %w", path, err)
	}
	l.Inputs[0].File = path
	return l, nil
}

// Read is like [ReadFile] but reads from r.
func Read(r io.Reader, observed time.Duration) (Log, error) {
	kinds, t, err := parseLog(r)
	if err != nil {
		return Log{}, err
	}
	covered, processes, err := t.covered()
	switch {
	case covered > 0 && observed > 0:
		t.note("--observed was not used, because the file shows how much time it covers")
	case covered > 0:
	case observed > 0:
		covered, processes, t.warning = observed, 0, ""
		t.note("the time covered is the value of --observed")
	default:
		err = cmp.Or(err, errors.New("it has no two different timestamps of one process"))
		return Log{}, fmt.Errorf("%w: %w; to state the time yourself, pass --observed 24h", ErrUntimed, err)
	}
	in := t.summary(strings.Join(kinds, " and "), "pauses")
	in.Covered, in.Processes = covered, processes
	return Log{Kinds: kinds, Observed: covered, Lengths: t.lengths, Inputs: []Input{in}}, nil
}

// parseLog offers each line to all parsers and returns the formats that matched.
func parseLog(r io.Reader) ([]string, *tally, error) {
	var parsers []parser
	for _, f := range formats {
		parsers = append(parsers, f.newParser())
	}
	csv, all := newTable(pauseTable), &tally{}
	err := eachLine(r, func(l line) error {
		csv.parse(l)
		for i, p := range parsers {
			if ok, err := p.parse(l); err != nil {
				return problemAt(l.number, "%s: %v", formats[i].name, err)
			} else if ok {
				return nil
			}
		}
		all.unrelated++
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	var kinds []string
	for i, p := range parsers {
		if t := p.finish(); t.records+t.skipped > 0 {
			kinds = append(kinds, formats[i].name)
			all.merge(formats[i].name, t)
		}
	}
	// A well-formed table stays one even if a column quotes log messages.
	if len(kinds) == 0 || csv.err == nil && csv.rows() > 0 {
		t, err := csv.finish()
		if errors.Is(err, errNoTable) {
			err = fmt.Errorf("no pauses found; supported formats: %s (with a header such as time,pause_ms)", strings.Join(Kinds(), ", "))
		}
		return []string{csvFormat}, t, err
	}
	if all.skipped > all.records {
		return nil, nil, problemAt(all.firstSkipped, "%s: this line is damaged, as are most others (%d of %d); keep other output out of the log",
			strings.Join(kinds, " and "), all.skipped, all.skipped+all.records)
	}
	return kinds, all, nil
}

// With combines two logs, such as those of two processes.
func (l Log) With(m Log) Log {
	for _, k := range m.Kinds {
		if !slices.Contains(l.Kinds, k) {
			l.Kinds = append(slices.Clip(l.Kinds), k)
		}
	}
	l.Observed = addCapped(l.Observed, m.Observed)
	l.Inputs = slices.Concat(l.Inputs, m.Inputs)
	l.Lengths = slices.Concat(l.Lengths, m.Lengths)
	slices.Sort(l.Lengths)
	return l
}

// Longest returns the longest pause, or 0 if there is none.
func (l Log) Longest() time.Duration {
	if len(l.Lengths) == 0 {
		return 0
	}
	return l.Lengths[len(l.Lengths)-1]
}

// AtLeast returns the number of pauses that lasted d or longer.
func (l Log) AtLeast(d time.Duration) int {
	i, _ := slices.BinarySearch(l.Lengths, d)
	return len(l.Lengths) - i
}

func problemAt(line int, format string, args ...any) error {
	return &infile.Problem{Line: line, Says: fmt.Sprintf(format, args...)}
}

// duration converts seconds, limited to 0 to 100 years.
func duration(seconds float64) time.Duration {
	const century = 100 * 365 * 24 * time.Hour
	if !(seconds > 0) {
		return 0
	}
	return time.Duration(math.Round(min(seconds, century.Seconds()) * float64(time.Second)))
}

// addCapped adds two non-negative durations without overflowing.
func addCapped(a, b time.Duration) time.Duration { return a + min(b, math.MaxInt64-a) }
