// Package orders chooses the orders in which the workers of an application make their requests.
//
// [Predict] covers all orders with few runs, where the effect of a request can be predicted.
// [Reverse] tries the orders of conflicting requests, and works for any program. Neither judges a
// run, so a wrong prediction can hide a bug but cannot invent one. A prediction counts as complete
// only if its walk through the orders has ended and no run has contradicted it. It assigns a line of
// output to the request before it.
//
// Orders cannot be predicted if the program uses a database, files or real Redis servers, if a worker has several
// threads or never ends, or if it sends a blocking command, a command for a stream, or SCAN.
package orders

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Order lists the workers, counted from 1, whose requests are sent next. Further requests are sent as for [Any].
type Order []int

const (
	// Any stands for the worker that sent the last request if it has a new one, and otherwise for
	// the one that has waited longest.
	Any = 0
	// Next stands for the worker that has waited longest, so that all take turns.
	Next = -1
	// MaxLength is the number of requests in a run that can be ordered.
	MaxLength = 2000
)

// Segment is a run of equal elements in an order.
type Segment struct{ From, To int }

// Segments splits an order wherever the worker changes.
func (o Order) Segments() (all []Segment) {
	for i := range o {
		if i == 0 || o[i] != o[i-1] {
			all = append(all, Segment{From: i})
		}
		all[len(all)-1].To = i + 1
	}
	return all
}

// String returns the form that [Parse] reads: "1x3.2" is three requests of worker 1, then one of worker 2.
func (o Order) String() string {
	if len(o) == 0 {
		return strconv.Itoa(Any)
	}
	var words []string
	for _, s := range o.Segments() {
		words = append(words, strings.TrimSuffix(fmt.Sprintf("%dx%d", o[s.From], s.To-s.From), "x1"))
	}
	return strings.ReplaceAll(strings.Join(words, "."), strconv.Itoa(Next), nextSymbol)
}

const nextSymbol = "n"

var segmentPattern = regexp.MustCompile(`^(\d{1,2}|n)(?:x([1-9]\d{0,3}))?$`)

// Parse reads an order for a number of workers.
func Parse(text string, workers int) (o Order, ok bool) {
	for word := range strings.SplitSeq(text, ".") {
		m := segmentPattern.FindStringSubmatch(word)
		if m == nil {
			return nil, false
		}
		worker, _ := strconv.Atoi(strings.Replace(m[1], nextSymbol, strconv.Itoa(Next), 1)) // the pattern has checked both
		count, _ := strconv.Atoi(m[2])
		o = o.Then(worker, max(count, 1))
		if worker > workers || len(o) > MaxLength {
			return nil, false
		}
	}
	return o, true
}

// Then returns a copy of the order with further requests of a worker.
func (o Order) Then(worker, count int) Order {
	longer := append(make(Order, 0, len(o)+count), o...)
	for range count {
		longer = append(longer, worker)
	}
	return longer
}

// Without removes a worker, and renumbers those after it.
func (o Order) Without(worker int) (rest Order) {
	for _, w := range o {
		switch {
		case w < worker:
			rest = append(rest, w)
		case w > worker:
			rest = append(rest, w-1)
		}
	}
	return rest
}
