package suitefile

import (
	"strings"

	"github.com/holdfast-io/holdfast/core/files/yamlfile"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
	"github.com/holdfast-io/holdfast/scenarios"
)

// testSection is the YAML form of the options of an application.
type testSection = options.Section[yamlfile.Duration]

// ReadOptions sets the options of an application that the file has and that are not overridden.
// It reports whether the file has the section "test".
func ReadOptions(path string, o *options.Options, overridden func(option string) bool) (found bool, _ error) {
	data, err := scenarios.ReadText("suite", path)
	if err != nil {
		return false, err
	}
	var doc document
	var places *scenarios.Places
	inSection := func(key string) bool { return places.Has("/test/" + key) }
	err = scenarios.ReadDocument(path, data, &doc, compiled(), func(p *scenarios.Places) {
		places = p
		for key, err := range doc.Test.Validate(inSection) {
			p.Fail("/test/"+key, "%v", err)
		}
	})
	if err != nil || !places.Has("/test") {
		return false, err
	}
	if isList := inSection("command/0"); len(doc.Test.Command) == 1 && !isList {
		doc.Test.Command = []string{"sh", "-c", doc.Test.Command[0]}
	}
	if strings.Contains(doc.Test.Server, "/") { // a bare name is looked up in the search path
		doc.Test.Server = gate.RelativeTo(path, doc.Test.Server)
	}
	for _, file := range []*string{&doc.Test.Procfile, &doc.Test.Stubs} {
		if *file != "" {
			*file = gate.RelativeTo(path, *file)
		}
	}
	for i, pattern := range doc.Test.MigrateInputs {
		doc.Test.MigrateInputs[i] = gate.RelativeTo(path, pattern)
	}
	for name, p := range doc.Test.Programs {
		if isList := inSection("programs/" + name + "/command/0"); len(p.Command) == 1 && !isList {
			p.Command = []string{"sh", "-c", p.Command[0]}
		}
		if p.Directory != "" {
			p.Directory = gate.RelativeTo(path, p.Directory)
		}
		doc.Test.Programs[name] = p
	}
	doc.Test.Apply(o, func(key string) bool { return inSection(key) && !overridden(key) })
	if !overridden("name") {
		o.Name = doc.Name
	}
	if doc.Baseline != "" && !overridden("baseline") {
		o.Baseline = gate.RelativeTo(path, doc.Baseline)
	}
	if places.Has("/seed") && !overridden("seed") {
		o.Seed = uint64(doc.Seed) //nolint:gosec // the schema has a minimum
	}
	return true, nil
}
