package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
)

// applyBounds replaces the settings of the risk file by those of --within, except where a flag sets them.
func (f *riskFlags) applyBounds(cmd *cobra.Command, d *dependencies) error {
	b, err := bounds.Load(f.within)
	if err != nil {
		return usage("holdfast explore --print-bounds", "%v", err)
	}
	s, isGiven := &f.setting, cmd.Flags().Changed
	lock, _ := d.Find(d.One(s.Lock)) // a lock that is missing is reported later
	before := s.Question
	s.Question = before.Within(b, lock)
	if isGiven("ttl") {
		s.TTL = before.TTL
	}
	if isGiven("nodes") {
		s.Nodes = before.Nodes
	}
	if isGiven("hold") || isGiven("work") {
		s.Use.Hold = before.Use.Hold
	}
	printReplaced(cmd.ErrOrStderr(), f.within, before, s.Question)
	if s.Work != "" && !isGiven("work") && !isGiven("hold") {
		s.IsWorkOnlyTiming = true
		fmt.Fprintf(cmd.ErrOrStderr(), "holdfast: %s replaces the holds of %s with %v\n", f.within, s.Work, s.Use.Hold)
	}
	return nil
}

// printReplaced names each value of the risk file that the bounds contradict.
func printReplaced(w io.Writer, file string, before, after model.Question) {
	for _, key := range []struct {
		name          string
		isSet         bool
		before, after any
	}{
		{"ttl", before.TTL > 0, before.TTL, after.TTL},
		{"nodes", before.Nodes > 0 && after.Nodes > 0, before.Nodes, after.Nodes},
		{"hold", before.Use.Hold > 0, before.Use.Hold, after.Use.Hold},
		{"resource", true, before.Resource, after.Resource},
	} {
		if key.isSet && key.before != key.after {
			fmt.Fprintf(w, "holdfast: %s replaces the %s %v with %v\n", file, key.name, key.before, key.after)
		}
	}
}
