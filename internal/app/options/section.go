package options

import (
	"reflect"
	"time"
)

// Section is the YAML form of [Options]: the section "test" of holdfast.yaml. Each key is the name
// of an option. D is the type with which the file's reader decodes durations.
type Section[D ~int64] struct {
	Command        []string `yaml:"command"`
	Requests       []string `yaml:"request"`
	Workers        int      `yaml:"workers"`
	Setup          string   `yaml:"setup"`
	Prepare        string   `yaml:"prepare"`
	Check          string   `yaml:"check"`
	Once           string   `yaml:"once"`
	Serial         bool     `yaml:"serial"`
	SerialIgnore   []string `yaml:"serial-ignore"`
	For            D        `yaml:"for"`
	Outbound       bool     `yaml:"outbound"`
	Stubs          string   `yaml:"stubs"`
	Postgres       bool     `yaml:"postgres"`
	MySQL          bool     `yaml:"mysql"`
	MySQLSettings  []string `yaml:"mysql-setting"`
	Migrate        string   `yaml:"migrate"`
	MigrateInputs  []string `yaml:"migrate-input"`
	Real           []string `yaml:"real"`
	Redis          []string `yaml:"redis"`
	Fenced         bool     `yaml:"fenced"`
	Orders         int      `yaml:"orders"`
	Faults         int      `yaml:"faults"`
	Quick          bool     `yaml:"quick"`
	Grace          D        `yaml:"grace"`
	LockKeys       []string `yaml:"lock-key"`
	DataKeys       []string `yaml:"data-key"`
	CloneDatabases bool     `yaml:"clone-databases"`
	Topology       string   `yaml:"topology" words:"replicated,sentinel,cluster"`
	Server         string   `yaml:"server"`
	FailOn         string   `yaml:"fail-on" words:"bug,availability,limit"`

	Programs map[string]Program `yaml:"programs"`
	Procfile string             `yaml:"procfile"`
	Scale    []string           `yaml:"scale"`

	Environment map[string]string `yaml:"environment"`
}

// Validate returns the errors that the file's JSON Schema cannot express, by key. The function has
// reports whether the file sets a key.
func (s Section[D]) Validate(has func(key string) bool) map[string]error {
	errs := map[string]error{}
	for key, d := range map[string]D{"for": s.For, "grace": s.Grace} {
		if err := File.checkDuration(key, time.Duration(d)); err != nil {
			errs[key] = err
		}
	}
	if has("grace") && s.Grace == 0 { // it would select the default, not an immediate kill
		errs["grace"] = errDurationInFile("grace")
	}
	return errs
}

// Apply copies the keys for which applies is true into o.
func (s Section[D]) Apply(o *Options, applies func(key string) bool) {
	for field, value := range reflect.ValueOf(s).Fields() {
		if key := field.Tag.Get("yaml"); applies(key) {
			target := reflect.ValueOf(o).Elem().FieldByIndex(fieldOf(key).Index)
			target.Set(value.Convert(target.Type()))
		}
	}
}
