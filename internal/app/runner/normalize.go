package runner

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	// maxProcessID is the limit of Linux.
	maxProcessID = 1 << 22
	// maxConstants bounds the calibration, which is sent with every job.
	maxConstants = 256
)

var number = regexp.MustCompile(`\d+`)

// normalize removes what differs between equal runs: the directory's name, and process IDs.
func (c *Client) normalize(text string) string {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return c.normalizeLocked(text)
}

// normalizeLocked is [Client.normalize] for a caller that holds the run's mutex.
func (c *Client) normalizeLocked(text string) string {
	r := c.run
	if c.instance != nil && c.Worker > 0 {
		for _, id := range c.instance.IDs() {
			r.owners[id] = c.Worker
			if digits := strconv.Itoa(id); r.pids[digits] == "" && !slices.Contains(c.Constants, id) {
				c.processes++
				r.pids[digits] = fmt.Sprintf("<pid %d.%d>", c.Worker, c.processes)
			}
		}
	}
	return replaceNumbers(r.hideDir(text), r.pids)
}

// normalizeKeys replaces the process IDs in the keys that reports show. Before the end of the run not all IDs are
// known, and one key would get two forms. The caller holds the mutex.
func (r *run) normalizeKeys() {
	normalize := memoize(func(key string) string { return replaceNumbers(key, r.pids) })
	for i := range r.Accesses {
		r.Accesses[i].Key.Shown = normalize(r.Accesses[i].Key.Shown)
	}
}

func (r *run) hideDir(text string) string {
	if r.app.Dir == "" {
		return text
	}
	return strings.ReplaceAll(text, r.app.Dir, "$HOLDFAST_DIR")
}

// findNumbers returns the positions of the numbers in a text that are no part of a longer word.
func findNumbers(text string) [][]int {
	const lowerCase = 0x20
	isLetter := func(i int) bool {
		return i >= 0 && i < len(text) && text[i]|lowerCase >= 'a' && text[i]|lowerCase <= 'z'
	}
	isInWord := func(at []int) bool { return isLetter(at[0]-1) || isLetter(at[1]) }
	return slices.DeleteFunc(number.FindAllStringIndex(text, -1), isInWord)
}

// hasNoProcessID matches a UUID, a Unix time with a fraction, and the length of a value in a request to Redis. Their
// numbers may equal a process ID by chance.
var hasNoProcessID = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b\d{10}\.\d+|\n\$\d+\r`)

// replaceNumbers replaces the numbers that have a name.
func replaceNumbers(text string, names map[string]string) string {
	if len(names) == 0 {
		return text
	}
	for _, at := range slices.Backward(findNumbers(text)) {
		contains := func(span []int) bool { return span[0] <= at[0] && at[1] <= span[1] }
		name := names[text[at[0]:at[1]]]
		if name != "" && !slices.ContainsFunc(hasNoProcessID.FindAllStringIndex(text, -1), contains) {
			text = text[:at[0]] + name + text[at[1]:]
		}
	}
	return text
}

// constants returns the numbers in the run that could be mistaken for a process ID, such as a TTL of 5000.
// The run must not use copies, because a copied process's ID recurs in later runs and would be taken for a
// constant. The caller holds the mutex.
func (r *run) constants() []int {
	var found []int
	for i := 0; i < len(r.Events) && len(found) < maxConstants; i++ {
		raw := &r.rawEvents[i]
		text := hashedText(&r.Events[i], raw) + " " + raw.reply
		for _, at := range findNumbers(text) {
			n, err := strconv.Atoi(text[at[0]:at[1]])
			if err == nil && n <= maxProcessID && !slices.Contains(found, n) {
				found = append(found, n)
			}
		}
	}
	return found[:min(len(found), maxConstants)]
}
