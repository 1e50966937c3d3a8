// Package app tests an application that uses a lock. It only wires the stages, each of which is a
// package that imports none of the stages below it in this list:
//
//	plan      what to do in one run: start times, faults, an order
//	trace     what happened in a run
//	idle      decides when workers that only poll may be delayed
//	runner    executes a plan, and records its trace
//	facts     derives holds, lapses and uses of data from a trace
//	causes    decides whether a run has failed, and why
//	schedule  selects the steps that show the cause
//	finding   makes the results that reports print and store
//	serial    compares a run with runs of one worker at a time
//	search    chooses the plans, confirms failures, and weighs the evidence for a pass
//	copies    saves the startup of most runs, without changing them
//
// A worker is a program (package subprocess) or a Go function (package runner).
package app

import (
	"context"
	"encoding/json"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// Execution describes where and how the runs of a search are executed.
type Execution struct {
	// Engine has a [Subject].
	Engine engine.Engine
	// BuildOptions are passed to [Subject.Build].
	BuildOptions json.RawMessage
	Copies       copies.Config
}

// Runner returns the runner for a search.
func (e Execution) Runner(s *search.Search) search.Runner {
	e.Copies.Quick = s.IsQuick()
	return copies.New(executor{e, s}, e.Copies)
}

// Test runs a search, and returns its findings and the cases of a report.
func Test(ctx context.Context, s search.Search, e Execution) ([]*finding.Finding, []judge.Case) {
	return s.Run(ctx, e.Runner(&s))
}
