package pauses

import (
	"fmt"
	"strings"
	"time"
)

// histogramParser reads jHiccup logs and other HdrHistogram interval logs of stalls:
//
//	"StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"
//	0.127,1.007,2.769,HISTFAAAAEV42pNpmSzMwMCg...
//
// Only the longest stall of each interval counts. The histogram is not decoded: jHiccup
// records a stall of one second as a thousand samples (1000 ms, 999 ms and so on), which
// is what requests would have seen, not how often the process paused.
type histogramParser struct {
	tally
	tag string
}

// maxInterval is the longest interval that one stall may represent.
const maxInterval = time.Minute

func (h *histogramParser) parse(l line) (bool, error) {
	if strings.HasPrefix(l.text, `"StartTimestamp"`) || strings.HasPrefix(l.text, "#[") {
		return true, nil
	}
	text, _, complete := strings.Cut(l.text, ",HIST")
	if !complete && h.records == 0 {
		return false, nil
	}
	tag := ""
	if strings.HasPrefix(text, "Tag=") {
		tag, text, _ = strings.Cut(text, ",")
	}
	fields := strings.Split(text, ",")
	switch {
	case !known(decimal(fields[0])):
		return false, nil
	case !complete || len(fields) != 3 || !known(decimal(fields[1])) || !known(decimal(fields[2])):
		h.skip(l.number)
		return true, nil
	case h.records > 0 && tag != h.tag:
		h.note("the log has several tags; only the first was read")
		return true, nil
	}
	h.tag = tag
	h.records++
	interval := decimal(fields[1])
	if interval < 0 || interval > maxInterval.Seconds() {
		return true, fmt.Errorf("the interval is %g s, but only its longest stall can be counted; record intervals of at most %v, as with jHiccup -i 5000", interval, maxInterval)
	}
	h.stated = addCapped(h.stated, duration(interval))
	return true, h.add(decimal(fields[2]) / 1e3)
}

func (h *histogramParser) finish() *tally { return &h.tally }
