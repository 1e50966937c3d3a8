// Command holdfast-wasm is holdfast's core for a web page: it plays one run in the
// simulator and judges it. Built with GOOS=js GOARCH=wasm it gives JavaScript the
// function holdfastPlay; built for any other system it reads a request from standard
// input and writes the answer to standard output. The answers are the same, byte for
// byte, and so is the history that the command holdfast stores.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Request says what to play.
type Request struct {
	// Scenario is the name of a built-in one; YAML is the text of another.
	Scenario string `json:"scenario,omitempty"`
	YAML     string `json:"yaml,omitempty"`
	Lock     string `json:"lock"`
	Seed     uint64 `json:"seed"`
	// TTLMillis of the leases; 0 takes the simulator's default.
	TTLMillis int64 `json:"ttl_ms,omitempty"`
}

// Answer is the judged run with its history as JSON lines, or why there is none.
type Answer struct {
	Run     *reports.Run `json:"run,omitempty"`
	History string       `json:"history,omitempty"`
	Error   string       `json:"error,omitempty"`
}

// answer plays the run that a request asks for, both as JSON.
func answer(ctx context.Context, request []byte) []byte {
	a, err := playOne(ctx, request)
	if err != nil {
		a = Answer{Error: err.Error()}
	}
	out, err := json.Marshal(a)
	if err != nil {
		panic(err) // plain fields
	}
	return out
}

func playOne(ctx context.Context, request []byte) (Answer, error) {
	var r Request
	if err := infile.JSON(request, &r, true); err != nil {
		return Answer{}, fmt.Errorf("read the request: %w", err)
	}
	lock, err := lockOf(r.Lock)
	if err != nil {
		return Answer{}, err
	}
	s, err := scenarioOf(r)
	if err != nil {
		return Answer{}, err
	}
	c := play.Config{
		Scenario: s, Lock: lock, World: simulator.World{}, Seed: r.Seed, TTL: time.Duration(r.TTLMillis) * time.Millisecond,
	}.WithDefaults()
	played := play.Play(ctx, c)
	run := verdict.Of(c, played, "")
	run.WallSeconds = 0 // an answer is the same wherever it is given
	a := Answer{Run: &run}
	if played.History != nil {
		var text bytes.Buffer
		if err := history.WriteAll(&text, played.History); err != nil {
			return Answer{}, err
		}
		a.History = text.String()
	}
	return a, nil
}

func lockOf(name string) (impl.Spec, error) {
	var names []string
	for _, s := range append(own.All(), own.Advanced()...) {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return impl.Spec{}, fmt.Errorf("there is no lock %q: choose one of %q", name, names)
}

func scenarioOf(r Request) (*scenarios.Scenario, error) {
	if r.YAML != "" {
		return scenarios.Parse("scenario", []byte(r.YAML))
	}
	return scenarios.Load(r.Scenario)
}
