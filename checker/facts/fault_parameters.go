package facts

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A history records the parameters of a fault only in its description.
var (
	sizeText    = regexp.MustCompile(`(?:slower by|jumps|comes) (?:([0-9.e+-]+) TTL)?(\S*)`)
	rateText    = regexp.MustCompile(`runs at (\S+) times`)
	commandText = regexp.MustCompile(`of (\S+) (?:number )?(\d+) from`)
)

// Size returns the length of a delay or of a clock's step, as a number of TTLs plus a fixed time. It reads a
// description such as "c1-n1 slower by 0.2 TTL" or "clock jumps 1ms back", and ignores the direction of a step.
func (x *Fault) Size() (ttls float64, fixed time.Duration, ok bool) {
	m := sizeText.FindStringSubmatch(x.What)
	if m == nil || m[1]+m[2] == "" {
		return 0, 0, false
	}
	var err error
	if m[1] != "" {
		ttls, err = strconv.ParseFloat(m[1], 64)
	}
	if m[2] != "" && err == nil {
		fixed, err = time.ParseDuration(m[2])
	}
	return ttls, fixed, err == nil
}

// Rate returns the rate at which a fault makes a clock run, or 0 and false if its description has none.
func (x *Fault) Rate() (rate float64, ok bool) {
	m := rateText.FindStringSubmatch(x.What)
	if m == nil {
		return 0, false
	}
	rate, err := strconv.ParseFloat(m[1], 64)
	return rate, err == nil
}

// StruckCommand identifies the single command that a fault waits for: the Nth with a name from a client to a node.
type StruckCommand struct {
	Client, Node string
	// Name is "command" if any command counts.
	Name string
	Nth  int
}

// Struck returns the command that a fault on a single command waits for, if its description has one.
func (x *Fault) Struck() (StruckCommand, bool) {
	m := commandText.FindStringSubmatch(x.What)
	if m == nil || len(x.On) != 1 {
		return StruckCommand{}, false
	}
	client, node, _ := strings.Cut(x.On[0], "->")
	if x.Fault == "lose-reply" {
		client, node = node, client
	}
	nth, _ := strconv.Atoi(m[2]) // the pattern has only digits
	return StruckCommand{Client: client, Node: node, Name: m[1], Nth: nth}, true
}

// StepsBack reports whether a step sets a clock back.
func (x *Fault) StepsBack() bool { return strings.HasSuffix(x.What, " back") }

// Resets reports whether a cut or a partition resets connections, instead of dropping their bytes.
func (x *Fault) Resets() bool { return strings.HasSuffix(x.What, "reset") }

// KeepsKeys reports whether a restart or a flush leaves every key in place.
func (x *Fault) KeepsKeys() bool {
	return strings.HasSuffix(x.What, "with its data") || strings.HasSuffix(x.What, "script cache")
}

// LosesAllKeys reports whether a restart or a flush certainly removes every key.
func (x *Fault) LosesAllKeys() bool {
	return strings.HasSuffix(x.What, "restarts empty") || strings.HasSuffix(x.What, "loses all keys")
}

// KeepsOldPrimary reports whether the primary that a failover replaces keeps serving.
func (x *Fault) KeepsOldPrimary() bool { return strings.Contains(x.What, "runs on") }

// losesUnsynced reports whether a node restarts with only what it had synced to its disk.
func (x *Fault) losesUnsynced() bool { return strings.Contains(x.What, "fsync") }
