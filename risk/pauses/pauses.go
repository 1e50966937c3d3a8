// Package pauses reads how long processes stood still, from the logs that they write
// anyway, and how long they worked. It knows the formats, and nothing of locks: what a
// pause does to one is package risk.
package pauses

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/infile"
)

// Log is what one or several logs tell.
type Log struct {
	// Kinds of the logs, in words.
	Kinds []string
	// Observed is for how long processes were watched, added up over all of them.
	Observed time.Duration
	// Lengths of the pauses, the shortest first.
	Lengths []time.Duration
}

// Most and longest bound what is read: a log of a year has less.
const (
	most        = 4 << 30
	longestLine = 1 << 20
	// Longest is the longest pause that is believed: more is a slip of a unit.
	Longest = 24 * time.Hour
)

// format is one kind of log.
type format struct {
	name string
	// begins says that a line is one of this kind.
	begins func(line string) bool
	open   func() reader
	// first says that only the first line that is no comment can begin one.
	first bool
}

// reader takes the lines of one log. Those that are of no interest are no error.
type reader interface {
	line(text string) error
	log() Log
}

// formats in the order in which they are tried. A plain table comes last: it has
// nothing else to know it by.
var formats = []format{
	{"HdrHistogram log", isHistogram, func() reader { return &histograms{} }, false},
	{"JVM log", isJVM, func() reader { return &jvm{} }, false},
	{"Go gctrace", isGo, func() reader { return &golang{} }, false},
	{"node --trace-gc", isNode, func() reader { return &node{clocks: map[string]*clock{}} }, false},
	{"CSV", isTable, func() reader { return &table{} }, true},
}

// Kinds names the logs that are known.
func Kinds() []string {
	var out []string
	for _, f := range formats {
		out = append(out, f.name)
	}
	return out
}

// ErrUntimed is wrapped by the error of a log that does not tell how long it went on.
var ErrUntimed = errors.New("the log does not tell how long it went on")

// ReadFile reads a log. Observed says how long it went on, where it does not tell itself;
// zero leaves that to the log.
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
	return l, nil
}

// Read is [ReadFile] for text from anywhere.
func Read(r io.Reader, observed time.Duration) (Log, error) {
	in := bufio.NewReaderSize(infile.Text(r, most), 1<<16)
	var kind format
	var log reader
	written := false // something other than comments
	var unread error // in the last line but empty ones: a process that still writes may have half of it on disk
	for n := 1; ; n++ {
		text, err := nextLine(in)
		if err != nil && !errors.Is(err, io.EOF) {
			return Log{}, err
		}
		last := err != nil
		if log == nil {
			if i := slices.IndexFunc(formats, func(f format) bool { return !(f.first && written) && f.begins(text) }); i >= 0 {
				kind, log = formats[i], formats[i].open()
			}
			written = written || text != "" && !strings.HasPrefix(text, "#")
		}
		if unread != nil && strings.TrimSpace(text) != "" {
			return Log{}, unread
		}
		if log != nil {
			if err := log.line(text); err != nil {
				unread = &infile.Problem{Line: n, Says: fmt.Sprintf("this is a %s, and %.60q cannot be read in it: %v", kind.name, text, err)}
			}
		}
		if last {
			break
		}
	}
	if log == nil {
		if !written {
			return Log{}, infile.ErrEmpty
		}
		return Log{}, fmt.Errorf("no line tells of a pause: it should be one of %s", strings.Join(Kinds(), ", "))
	}
	l := log.log()
	l.Kinds = []string{kind.name}
	if observed > 0 {
		l.Observed = observed
	}
	if l.Observed <= 0 {
		return Log{}, fmt.Errorf("%w: say it with --observed 24h", ErrUntimed)
	}
	slices.Sort(l.Lengths)
	return l, nil
}

// nextLine gives a line without its end. The last one comes with io.EOF.
func nextLine(in *bufio.Reader) (string, error) {
	var long []byte
	for {
		part, err := in.ReadSlice('\n')
		if !errors.Is(err, bufio.ErrBufferFull) {
			return strings.TrimRight(string(append(long, part...)), "\n"), err
		}
		if long = append(long, part...); len(long) > longestLine {
			return "", &infile.Problem{Says: "a line has more than a million letters: is it the right file?"}
		}
	}
}

// With puts two logs together, as of two processes.
func (l Log) With(m Log) Log {
	for _, k := range m.Kinds {
		if !slices.Contains(l.Kinds, k) {
			l.Kinds = append(slices.Clip(l.Kinds), k)
		}
	}
	l.Observed += m.Observed
	l.Lengths = slices.Concat(l.Lengths, m.Lengths)
	slices.Sort(l.Lengths)
	return l
}

// Longest pause, or 0.
func (l Log) Longest() time.Duration {
	if len(l.Lengths) == 0 {
		return 0
	}
	return l.Lengths[len(l.Lengths)-1]
}

// AtLeast counts the pauses that are no shorter than a length.
func (l Log) AtLeast(d time.Duration) int {
	i, _ := slices.BinarySearch(l.Lengths, d)
	return len(l.Lengths) - i
}

// clock adds up how long a log went on. Where its times go back, the process was started
// anew, and the gap does not count.
type clock struct {
	begun       bool
	first, last float64 // seconds
	before      float64
}

func (c *clock) at(s float64) {
	if !c.begun || s < c.last {
		c.before += c.last - c.first
		c.first, c.begun = s, true
	}
	c.last = s
}

func (c *clock) observed() time.Duration { return span(c.before + c.last - c.first) }

// span is a number of seconds, as far as one can be.
func span(seconds float64) time.Duration {
	const century = 100 * 365 * 24 * time.Hour
	if !(seconds > 0) {
		return 0
	}
	return time.Duration(min(seconds, century.Seconds()) * float64(time.Second))
}

// length is the length of a pause, if it can be one.
func length(seconds float64) (time.Duration, error) {
	if !(seconds >= 0 && seconds <= Longest.Seconds()) {
		return 0, fmt.Errorf("a pause of %g s: 0 to %v are believed", seconds, Longest)
	}
	return span(seconds), nil
}
