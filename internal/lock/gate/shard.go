package gate

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/scenarios"
)

// Shard is part I of Of parts of a suite, counted from 1. The zero value is the whole suite.
type Shard struct{ I, Of int }

// MaxShards limits the number of shards, to catch typos.
const MaxShards = 10_000

// ParseShard parses a shard such as "2/5". The empty string is the whole suite.
func ParseShard(s string) (Shard, error) {
	if s == "" {
		return Shard{1, 1}, nil
	}
	i, of, ok := strings.Cut(s, "/")
	a, err1 := strconv.Atoi(i)
	n, err2 := strconv.Atoi(of)
	switch {
	case !ok || err1 != nil || err2 != nil || n < 1:
		return Shard{}, fmt.Errorf("%q is not a shard: write 1/4 for the first of four", s)
	case a < 1 || a > n:
		return Shard{}, fmt.Errorf("%q is not a shard: the first of %d is 1/%d, and the last is %d/%d", s, n, n, n, n)
	case n > MaxShards:
		return Shard{}, fmt.Errorf("%q: at most %d shards", s, MaxShards)
	}
	return Shard{a, n}, nil
}

// Cut returns the shard's jobs. It takes every nth, so that slow scenarios are spread evenly.
func (s Shard) Cut(jobs []Job) []Job {
	if s.Of <= 1 {
		return jobs
	}
	var out []Job
	for i := s.I - 1; i < len(jobs); i += s.Of {
		out = append(out, jobs[i])
	}
	return out
}

// ByRounds returns the jobs ordered so that every pair of lock and scenario runs its first seed
// before any runs its second. An expired budget then loses as little coverage as possible.
func ByRounds(jobs []Job) []Job {
	out := slices.Clone(jobs)
	slices.SortStableFunc(out, func(a, b Job) int { return a.Round - b.Round })
	return out
}

// Fingerprint returns a hash of the jobs, scenarios and bounds. Shards are merged only if theirs match.
func Fingerprint(jobs []Job, load func(string) (*scenarios.Scenario, error)) (string, error) {
	sum := sha256.New()
	reported := map[string]bool{}
	for _, j := range jobs {
		if !reported[j.Scenario] && !j.Search {
			reported[j.Scenario] = true
			sc, err := load(j.Scenario)
			if err != nil {
				return "", err
			}
			text, err := scenarios.Encode(sc)
			if err != nil {
				return "", err
			}
			fmt.Fprintf(sum, "%d\n%s\n", len(text), text)
		}
		fmt.Fprintf(sum, "%q %q %q %q %d %d\n", j.Name, j.Lock, j.World, j.Topology, j.Seed, j.TTL)
		if j.isAdded {
			fmt.Fprintln(sum, "added")
		}
		if j.Server != "" { // its path may differ between the machines of the shards
			fmt.Fprintln(sum, "real servers")
		}
		if j.Nodes != 0 || j.Work != 0 {
			fmt.Fprintf(sum, "%d nodes, work of %d\n", j.Nodes, j.Work)
		}
		if j.IsMargin() {
			encoded, err := json.Marshal(j.margin.bounds)
			if err != nil {
				return "", err
			}
			fmt.Fprintf(sum, "%s %v\n", encoded, j.margin.percent)
		}
		if j.IsRandom() {
			fmt.Fprintf(sum, "%q %v %d\n", j.Nemesis, j.NemesisInterval, j.TimeLimit)
		}
		if w := j.Within; !w.Bounds.IsZero() { // the path of the file may differ between the machines too
			fmt.Fprintf(sum, "%+v %q\n", w.Bounds, w.Checks)
		}
		if place := j.Resource.String(); place != "" {
			fmt.Fprintf(sum, "%q\n", place)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
