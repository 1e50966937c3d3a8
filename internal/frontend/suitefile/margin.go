package suitefile

import (
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
	"github.com/holdfast-io/holdfast/scenarios"
)

// boundsPath returns the name of the built-in bounds unchanged, and resolves a path relative to the suite file.
func boundsPath(path, name string) string {
	if name == "" || name == bounds.ExampleName {
		return name
	}
	return gate.RelativeTo(path, name)
}

// checkMargin validates the keys within and margin.
func (it *item) checkMargin(p *scenarios.Places, at, path string) {
	if !p.Has(at + "/within") {
		return
	}
	if it.Within == "" {
		p.Fail(at+"/within", "expected the path of a file")
		return
	}
	e := gate.Entry{
		Within: boundsPath(path, it.Within), MarginPercent: float64(it.Margin),
		TTL: time.Duration(it.TTL), Topology: it.Topology,
	}
	if err := e.CheckMargin(); errors.Is(err, gate.ErrMargin) {
		p.Fail(at+"/margin", "%v", err)
	} else if err != nil {
		p.Fail(at+"/within", "%v", err)
	}
}
