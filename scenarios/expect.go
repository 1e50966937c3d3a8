package scenarios

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// verdicts lists what may be expected of every check. "any" accepts every verdict but an error, for
// outcomes that depend on chance, such as whether Redlock's fences go backwards. "error" cannot be
// expected, since a harness failure proves nothing about a lock.
var verdicts = []string{"pass", "violation", "unknown", "any"}

// values returns what may be expected of a check. A kind may be written as reports print it, or as files store it.
func values(check string) []string {
	all := append(slices.Clone(verdicts), checks.Of(check).Kinds...)
	for _, kind := range checks.Of(check).Kinds {
		if displayed := checks.DisplayName(kind); displayed != kind {
			all = append(all, displayed)
		}
	}
	return all
}

// decodeYAML reads either form: a flat map from checks to values, which holds
// for all locks, or a map from locks to such maps.
func (e *Expect) decodeYAML(d *decoder, path string, n *yaml.Node) {
	pairs, ok := d.pairs(path, n)
	if !ok {
		return
	}
	out := Expect{}
	if !slices.ContainsFunc(pairs, func(p pair) bool { return p.value.Kind == yaml.MappingNode }) {
		out[Default] = d.expectation(path, pairs)
		*e = out
		return
	}
	for _, p := range pairs {
		at := path + "/" + p.key
		if slices.Contains(checks.Names(), p.key) {
			d.failAt(p.at, "%s is a check, but a lock name is expected here: put it under default or under a lock", p.key)
			continue
		}
		if of, ok := d.pairs(at, p.value); ok {
			out[p.key] = d.expectation(at, of)
		}
	}
	*e = out
}

// expectation reads a flat map from checks to values.
func (d *decoder) expectation(path string, pairs []pair) map[string]string {
	out := map[string]string{}
	for _, p := range pairs {
		if !slices.Contains(checks.Names(), p.key) {
			d.failAt(p.at, "there is no check %q%s", p.key, didYouMean(p.key, checks.Names()))
			continue
		}
		at := path + "/" + p.key
		s, ok := text(p.value)
		if !ok {
			d.fail(at, "expected a verdict or a violation kind, got %s", describe(p.value))
			continue
		}
		if d.word(at, s, values(p.key)) {
			out[p.key] = checks.StoredKind(s)
		}
	}
	return out
}
