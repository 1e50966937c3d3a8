package history

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// This file reads the faults of older histories, which have their parameters only in their descriptions.

var (
	sizeText    = regexp.MustCompile(`(?:slower by|jumps|comes) (?:([0-9.e+-]+) TTL)?(\S*)`)
	rateText    = regexp.MustCompile(`runs at (\S+) times`)
	commandText = regexp.MustCompile(`of (\S+) (?:number )?(\d+) from`)
)

// Migrated returns the start of a fault with its Params and its Deed. The event itself stays as it was stored, so that
// the history keeps its hash.
func (n Nemesis) Migrated() Nemesis {
	if n.Params != nil {
		return n
	}
	n.Params = &Params{
		Size: parseSize(n.What), Keeps: parseKept(n.What),
		Resets: strings.HasSuffix(n.What, "reset"), KeepsOldPrimary: strings.Contains(n.What, "runs on"),
	}
	if m := rateText.FindStringSubmatch(n.What); m != nil {
		n.Params.Rate, _ = strconv.ParseFloat(m[1], 64) // 0 stands for an unknown rate
	}
	if m := commandText.FindStringSubmatch(n.What); m != nil {
		n.Params.Nth, _ = strconv.Atoi(m[2]) // the pattern has only digits
		if m[1] != "command" {
			n.Params.Command = m[1]
		}
	}
	if n.Fault == "strike" && n.Deed == "" {
		n.Deed = parseDeed(n.What)
	}
	return n
}

// parseSize reads a description such as "c1-n1 slower by 0.2 TTL" or "clock jumps 1ms back".
func parseSize(what string) *Size {
	m := sizeText.FindStringSubmatch(what)
	if m == nil || m[1]+m[2] == "" {
		return nil
	}
	var size Size
	var err error
	if m[1] != "" {
		size.TTLs, err = strconv.ParseFloat(m[1], 64)
	}
	if m[2] != "" && err == nil {
		size.Fixed, err = time.ParseDuration(m[2])
	}
	switch {
	case err != nil:
		return nil
	case strings.HasSuffix(what, " back"):
		return &Size{-size.TTLs, -size.Fixed}
	}
	return &size
}

func parseKept(what string) Kept {
	switch {
	case strings.HasSuffix(what, "with its data"), strings.HasSuffix(what, "script cache"):
		return AllKeys
	case strings.HasSuffix(what, "restarts empty"), strings.HasSuffix(what, "loses all keys"):
		return NoKeys
	case strings.Contains(what, "fsync"):
		return SyncedKeys
	}
	return ""
}

func parseDeed(what string) string {
	action, part := "delay", "request"
	if strings.HasSuffix(what, "is lost") {
		action = "lose"
	}
	if strings.HasPrefix(what, "the reply") {
		part = "reply"
	}
	return action + "-" + part
}
