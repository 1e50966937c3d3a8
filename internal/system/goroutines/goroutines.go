// Package goroutines reads stack traces, the only place where Go shows the ID of a goroutine, who
// started it, and where another one waits.
package goroutines

import (
	"path"
	"runtime"
	"strconv"
	"strings"
)

// Goroutine is the trace of one goroutine:
//
//	goroutine 21 [running, synctest bubble 3]:
//	example.com/orders.(*Lock).renew(0xc000012345)
//		example.com/orders/lock.go:41 +0x1d
//	created by sync.(*WaitGroup).Go in goroutine 7
type Goroutine struct {
	// Parent is the ID of the goroutine that started it, or 0.
	ID, Parent uint64
	// Creator is the function that started it.
	Creator string
	// Bubble is the number of its synctest bubble, or empty.
	Bubble string
	calls  string
}

// Current returns the calling goroutine.
func Current() Goroutine { return parse(traces(false, 8<<10)) }

// Live returns the goroutines of the process by their IDs. It is slow.
func Live() map[uint64]Goroutine {
	all := map[uint64]Goroutine{}
	for trace := range strings.SplitSeq(traces(true, 128<<10), "\n\n") {
		g := parse(trace)
		all[g.ID] = g
	}
	return all
}

func traces(all bool, size int) string {
	for ; ; size *= 8 {
		text := make([]byte, size)
		if n := runtime.Stack(text, all); n < size {
			return string(text[:n])
		}
	}
}

func parse(trace string) Goroutine {
	head, calls, _ := strings.Cut(trace, "\n")
	calls, created, _ := strings.Cut(calls, "\ncreated by ")
	created, _, _ = strings.Cut(created, "\n")
	creator, _, _ := strings.Cut(created, " ")
	_, bubble, _ := strings.Cut(head, "synctest bubble ")
	bubble = bubble[:len(bubble)-len(strings.TrimLeft(bubble, "0123456789"))]
	return Goroutine{ID: firstID(head), Parent: firstID(created), Creator: creator, Bubble: bubble, calls: calls}
}

func firstID(text string) uint64 {
	_, rest, _ := strings.Cut(text, "goroutine ")
	digits, _, _ := strings.Cut(rest, " ")
	id, _ := strconv.ParseUint(digits, 10, 64) // 0 if there is none
	return id
}

// Frames returns the function, file and line of each call, innermost first.
func (g Goroutine) Frames() []runtime.Frame {
	var frames []runtime.Frame
	function := ""
	for line := range strings.SplitSeq(g.calls, "\n") {
		place, isPlace := strings.CutPrefix(line, "\t")
		if !isPlace {
			function = line[:max(0, strings.LastIndex(line, "("))]
			continue
		}
		place, _, _ = strings.Cut(place, " +0x")
		colon := strings.LastIndex(place, ":")
		if number, err := strconv.Atoi(place[colon+1:]); err == nil && colon > 0 {
			frames = append(frames, runtime.Frame{Function: function, File: place[:colon], Line: number})
		}
	}
	return frames
}

// Argument returns a word of the arguments of the innermost call of a function, counted from 0. It reports false if the
// trace does not show that word, or marks it as uncertain.
func (g Goroutine) Argument(function string, index int) (word uint64, isShown bool) {
	_, rest, _ := strings.Cut("\n"+g.calls, "\n"+function+"(")
	list, _, _ := strings.Cut(rest, ")")
	words := strings.Split(list, ", ")
	if index >= len(words) {
		return 0, false
	}
	word, err := strconv.ParseUint(words[index], 0, 64)
	return word, err == nil
}

// Resolve returns the frames of program counters as from [runtime.Callers].
func Resolve(pcs []uintptr) []runtime.Frame {
	var all []runtime.Frame
	for frames, more := runtime.CallersFrames(pcs), len(pcs) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		all = append(all, f)
	}
	return all
}

// Split separates a function name such as "example.com/shop/payouts.(*Lock).Release" into package
// and name. It decodes %2e in the package's last element, and drops the _test of an external test.
func Split(function string) (pkg, name string) {
	dir, last := path.Split(function)
	last, name, _ = strings.Cut(last, ".")
	return strings.TrimSuffix(dir+strings.ReplaceAll(last, "%2e", "."), "_test"), name
}
