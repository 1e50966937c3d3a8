package app

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// fold replaces the polls, renewals and heartbeats of a worker by the first one, with their number.
// It does not fold across a fault, or across a change of the worker's locks.
func (v evidence) fold(all []step) []step {
	const minRepeats = 3 // two may be a check and its repetition
	var groups [][]int
	open := map[int]map[string]int{} // by worker and request, an index of groups
	for i, s := range all {
		if s.event < 0 || s.weight == incidental {
			continue
		}
		e := &v.Events[s.event]
		if open[e.Worker] == nil || s.weight == essential || v.effect(s.event) != "" {
			open[e.Worker] = map[string]int{}
		}
		if s.weight == essential || v.effect(s.event) != "" || e.Kind == Note {
			continue
		}
		id := requestText(e) + withoutLiterals(e.Reply)
		if v.requests[s.event] != "" && len(e.Reply) > 1 { // it may be the time that is left
			id = pattern(id)
		}
		if _, ok := open[e.Worker][id]; !ok {
			open[e.Worker][id], groups = len(groups), append(groups, nil)
		}
		groups[open[e.Worker][id]] = append(groups[open[e.Worker][id]], i)
	}
	for _, group := range groups {
		first, last := &all[group[0]], all[group[len(group)-1]]
		if len(group) >= minRepeats || len(group) > 1 && v.requests[first.event] != "" {
			first.What += fmt.Sprintf(" (%d times, until %.3fs)", len(group), time.Duration(last.T).Seconds())
			first.event = -1 // it stays one row
			for _, i := range group[1:] {
				all[i].weight = incidental
			}
		}
	}
	return slices.DeleteFunc(all, func(s step) bool { return s.weight == incidental })
}

// exchange describes a request with its reply.
func exchange(server, request, reply string, whole bool) string {
	if !whole {
		request, reply = shorten(request, maxRequest), shorten(reply, maxResponse)
	}
	return strings.TrimSuffix(onServer(server, request)+" -> "+reply, " -> ")
}
