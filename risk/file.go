package risk

import (
	_ "embed" // the schema
	"fmt"
	"path/filepath"
	"time"

	"github.com/holdfast-io/holdfast/risk/pauses"
	"github.com/holdfast-io/holdfast/scenarios"
)

//go:embed risk.schema.json
var schema []byte

const schemaURL = "https://github.com/holdfast-io/holdfast/risk/risk.schema.json"

var compiled = scenarios.CompiledSchema(schemaURL, schema)

// Setting is a question whose logs are still to be read.
type Setting struct {
	Question
	// Logs of pauses, and for how long they went on where they do not tell.
	Logs     []string
	Observed time.Duration
	// Work is a table of holds, which stands in place of the one length of Use.
	Work string
}

// Unset is a setting in which nothing is said: the rates are assumed.
func Unset() Setting {
	return Setting{Question: Question{Use: Use{Clients: 3}, Resource: scenarios.Plain, Causes: Assumed()}}
}

// Load reads the logs and gives the question.
func (s Setting) Load() (Question, error) {
	q := s.Question
	if s.Work != "" {
		w, err := pauses.ReadWorkFile(s.Work)
		if err != nil {
			return q, err
		}
		if q = q.With(w); q.Use.Every == 0 {
			return q, fmt.Errorf("%s does not tell how often the lock is taken: say it with --every 1m, or add a column called time with the moment of each grant", s.Work)
		}
	}
	for _, path := range s.Logs {
		log, err := pauses.ReadFile(path, s.Observed)
		if err != nil {
			return q, err
		}
		q.Pauses = q.Pauses.With(log)
	}
	return q, nil
}

// document is a setting as its file has it.
type document struct {
	Lock       string   `yaml:"lock"`
	TTL        duration `yaml:"ttl"`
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

// The rates, with the size of each by its own name.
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
		return fmt.Errorf("%q is not a length of time: write 500ms, 10s or 24h", b)
	}
	*d = duration(v)
	return nil
}

// ReadFile reads a setting from a file. Logs are relative to it.
func ReadFile(path string) (Setting, error) {
	data, err := scenarios.ReadText("question", path)
	if err != nil {
		return Setting{}, err
	}
	return Parse(path, data)
}

// Parse reads a setting. The error joins all mistakes, each with file, line and column.
func Parse(path string, data []byte) (Setting, error) {
	s := Unset()
	doc := document{Clients: s.Use.Clients, Resource: s.Resource}
	rates := []struct {
		name string
		of   *Rate
		said func() lasting
	}{
		{"/restarts", &s.Restarts, func() lasting { return doc.Restarts }},
		{"/failovers", &s.Failovers, func() lasting { return lasting(doc.Failovers) }},
		{"/clock-steps", &s.Clocks, func() lasting { return lasting(doc.ClockSteps) }},
		{"/partitions", &s.Partitions, func() lasting { return lasting(doc.Partitions) }},
	}
	err := scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		if p.Has("/work") && p.Has("/hold") {
			p.Fail("/hold", "the table of work says how long the lock is held: write hold or work, not both")
		}
		for _, r := range rates {
			switch said := r.said(); {
			case !p.Has(r.name):
				continue
			case !p.Has(r.name + "/yearly"):
				p.Fail(r.name, "how often is missing: write {yearly: 2}, or 0 where it never happens")
			case said.Size > 0:
				*r.of = Rate{Yearly: said.Yearly, Size: time.Duration(said.Size)}
			default:
				*r.of = Rate{Yearly: said.Yearly, Size: r.of.Size}
			}
		}
	})
	if err != nil {
		return Setting{}, err
	}
	s.Lock, s.TTL, s.Resource, s.Observed = doc.Lock, time.Duration(doc.TTL), doc.Resource, time.Duration(doc.Observed)
	s.Use = Use{Every: time.Duration(doc.Every), Hold: time.Duration(doc.Hold), Clients: doc.Clients}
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
