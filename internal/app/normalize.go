package app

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
	// maxConstants bounds the profile, which is sent with every job.
	maxConstants = 256
)

var number = regexp.MustCompile(`\d+`)

// normalize removes what differs between equal runs: the directory's name, and process IDs.
func (c *Client) normalize(text string) string {
	text = c.run.hideDir(text)
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if c.instance != nil && c.Worker > 0 {
		for _, id := range c.instance.IDs() {
			if s := strconv.Itoa(id); c.run.pids[s] == "" && !slices.Contains(c.Profile.Constants, id) {
				c.processes++
				c.run.pids[s] = fmt.Sprintf("<pid %d.%d>", c.Worker, c.processes)
			}
		}
	}
	return replaceNumbers(text, c.run.pids)
}

func (r *run) hideDir(text string) string {
	if r.app.Dir == "" {
		return text
	}
	return strings.ReplaceAll(text, r.app.Dir, "$HOLDFAST_DIR")
}

// findNumbers returns the positions of the numbers in text that are no part of a longer word.
func findNumbers(text string) [][]int {
	inWord := func(i int) bool { return i >= 0 && i < len(text) && text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z' }
	return slices.DeleteFunc(number.FindAllStringIndex(text, -1), func(at []int) bool { return inWord(at[0]-1) || inWord(at[1]) })
}

func replaceNumbers(text string, with map[string]string) string {
	for _, at := range slices.Backward(findNumbers(text)) {
		if name := with[text[at[0]:at[1]]]; name != "" {
			text = text[:at[0]] + name + text[at[1]:]
		}
	}
	return text
}

// constants returns the numbers in a trace that could be mistaken for a process ID, such as a TTL
// of 5000. The trace must be of fresh processes: a copy's ID returns in later runs.
func constants(t *Trace) []int {
	var found []int
	for _, e := range t.Events {
		text := e.Text + " " + e.Reply
		for _, at := range findNumbers(text) {
			n, err := strconv.Atoi(text[at[0]:at[1]])
			if err == nil && n <= maxProcessID && len(found) < maxConstants && !slices.Contains(found, n) {
				found = append(found, n)
			}
		}
	}
	return found
}
