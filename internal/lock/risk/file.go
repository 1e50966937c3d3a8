package risk

import (
	_ "embed" // the schema
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/scenarios"
)

//go:embed risk.schema.json
var schema []byte

const schemaURL = "https://github.com/holdfast-io/holdfast/risk/risk.schema.json"

var compiled = scenarios.CompiledSchema(schemaURL, schema)

// Setting is a question whose input files have not been read yet.
type Setting struct {
	model.Question
	// Logs are the paths of pause logs. Observed is the time covered by each log that does
	// not show it.
	Logs     []string
	Observed time.Duration
	// Work is the path of a table of holds, which replaces Use.Hold.
	Work string
	// IsWorkOnlyTiming keeps Use.Hold, so that the table only supplies Use.Every.
	IsWorkOnlyTiming bool
}

// Unset returns the default setting, with assumed rates.
func Unset() Setting {
	return Setting{Question: model.Question{Use: model.Use{Clients: 3}, Resource: scenarios.Plain, Causes: model.Assumed()}}
}

// Load reads the input files and returns the complete question.
func (s Setting) Load() (model.Question, error) {
	q := s.Question
	if s.Work != "" {
		w, err := pauses.ReadWorkFile(s.Work)
		if err != nil {
			return q, err
		}
		if q = q.With(w); q.Use.Every == 0 {
			return q, fmt.Errorf("%s: cannot determine how often the lock is taken: %w; to state it yourself, pass --every 1m", s.Work, w.Untimed)
		}
		if s.IsWorkOnlyTiming {
			every := q.Use.Every
			q = s.Question
			q.Use.Every = every
		}
	}
	var read []os.FileInfo
	for _, path := range s.Logs {
		log, err := pauses.ReadFile(path, s.Observed)
		if err != nil {
			return q, err
		}
		// A log that counted twice would narrow the intervals without new evidence.
		if info, err := os.Stat(path); err == nil {
			if slices.ContainsFunc(read, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
				return q, fmt.Errorf("read pauses: %s is listed twice; list each log once", path)
			}
			read = append(read, info)
		}
		q.Pauses = q.Pauses.With(log)
	}
	return q, nil
}

// document is the YAML form of a setting.
type document struct {
	Lock       string   `yaml:"lock"`
	TTL        duration `yaml:"ttl"`
	Nodes      int      `yaml:"nodes"`
	Every      duration `yaml:"every"`
	Hold       duration `yaml:"hold"`
	Work       string   `yaml:"work"`
	Clients    int      `yaml:"clients"`
	Resource   string   `yaml:"resource" words:"plain,guarded,checked"`
	Pauses     []string `yaml:"pauses"`
	Observed   duration `yaml:"observed"`
	Restarts   lasting  `yaml:"restarts"`
	Failovers  behind   `yaml:"failovers"`
	ClockSteps by       `yaml:"clock-steps"`
	Partitions lasting  `yaml:"partitions"`
}

// The rates. They differ only in the YAML key of their size.
type (
	lasting struct {
		Yearly float64  `yaml:"yearly"`
		Size   duration `yaml:"lasts"`
	}
	behind struct {
		Yearly float64  `yaml:"yearly"`
		Size   duration `yaml:"behind"`
	}
	by struct {
		Yearly float64  `yaml:"yearly"`
		Size   duration `yaml:"by"`
	}
)

// duration is written 500ms, 10s or 24h.
type duration time.Duration

// UnmarshalText reads a duration.
func (d *duration) UnmarshalText(b []byte) error {
	v, err := time.ParseDuration(string(b))
	if err != nil || v < 0 {
		return fmt.Errorf("%q is not a duration; use a value such as 500ms, 10s or 24h", b)
	}
	*d = duration(v)
	return nil
}

// ReadFile reads a setting from a file. Logs are relative to it.
func ReadFile(path string) (Setting, error) {
	data, err := scenarios.ReadText("risk file", path)
	if err != nil {
		return Setting{}, err
	}
	return Parse(path, data)
}

// Parse reads a setting. The error lists every problem, each with file, line and column.
func Parse(path string, data []byte) (Setting, error) {
	s := Unset()
	doc := document{Clients: s.Use.Clients, Resource: s.Resource}
	rates := []struct {
		name  string
		of    *model.Rate
		given func() lasting
	}{
		{"/restarts", &s.Restarts, func() lasting { return doc.Restarts }},
		{"/failovers", &s.Failovers, func() lasting { return lasting(doc.Failovers) }},
		{"/clock-steps", &s.Clocks, func() lasting { return lasting(doc.ClockSteps) }},
		{"/partitions", &s.Partitions, func() lasting { return lasting(doc.Partitions) }},
	}
	err := scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		if p.Has("/work") && p.Has("/hold") {
			p.Fail("/hold", "the work table provides the hold times; set hold or work, not both")
		}
		for _, r := range rates {
			switch given := r.given(); {
			case !p.Has(r.name):
				continue
			case !p.Has(r.name + "/yearly"):
				p.Fail(r.name, "the rate is missing; write {yearly: 2}, or {yearly: 0} if it never happens")
			case given.Size > 0:
				*r.of = model.Rate{Yearly: given.Yearly, Size: time.Duration(given.Size)}
			default:
				*r.of = model.Rate{Yearly: given.Yearly, Size: r.of.Size}
			}
		}
	})
	if err != nil {
		return Setting{}, err
	}
	s.Lock, s.TTL, s.Resource, s.Observed = doc.Lock, time.Duration(doc.TTL), doc.Resource, time.Duration(doc.Observed)
	s.Nodes = doc.Nodes
	s.Use = model.Use{Every: time.Duration(doc.Every), Hold: time.Duration(doc.Hold), Clients: doc.Clients}
	beside := func(name string) string {
		if name == "" || filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(filepath.Dir(path), name)
	}
	for _, log := range doc.Pauses {
		s.Logs = append(s.Logs, beside(log))
	}
	s.Work = beside(doc.Work)
	return s, nil
}
