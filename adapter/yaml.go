package adapter

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/holdfast-io/holdfast/internal/files/yamlfile"
)

// maxTokens limits a lock file: package yaml takes quadratic memory to pass a long list to a
// custom unmarshaler.
const maxTokens = 4000

// decode parses a lock file. Unknown keys are errors.
func (f *File) decode(text []byte) error {
	root, problem := yamlfile.Parse(text, yamlfile.Options{Aliases: true, MaxTokens: maxTokens})
	if problem != nil {
		return problem
	}
	if root == nil {
		return nil
	}
	err := f.decodeNode(root)
	if _, located := errors.AsType[yaml.Error](err); !located {
		return withKey(root, err)
	}
	problem = yamlfile.ErrorOf(err)
	if key := keyAt(root, problem.Line); !strings.Contains(problem.Message, key) {
		problem.Message = key + ": " + problem.Message
	}
	return problem
}

func (f *File) decodeNode(n ast.Node) error {
	return yaml.NodeToValue(n, f, yaml.Strict(),
		yaml.CustomUnmarshaler(yesOrNo), yaml.CustomUnmarshaler(whole), yaml.CustomUnmarshaler(share), yaml.CustomUnmarshaler(duration))
}

// withKey names the key that causes an error of a custom unmarshaler, which gets only the value.
func withKey(root ast.Node, err error) error {
	if m, ok := root.(*ast.MappingNode); ok && err != nil {
		for _, pair := range m.Values {
			key := pair.Key.GetToken().Value
			if again := new(File).decodeNode(pair); again != nil && again.Error() == err.Error() && !strings.HasPrefix(err.Error(), key) {
				return fmt.Errorf("%s: %w", key, err)
			}
		}
	}
	return err
}

// keyAt returns the last top-level key that starts on or before line.
func keyAt(root ast.Node, line int) (key string) {
	if m, ok := root.(ast.MapNode); ok {
		for it := m.MapRange(); it.Next() && it.Key().GetToken().Position.Line <= line; {
			key = it.Key().GetToken().Value
		}
	}
	return key
}

// command is a program with its arguments: a line of words, or a list where one has a space.
type command []string

// UnmarshalYAML implements the interface of package yaml.
func (c *command) UnmarshalYAML(decode func(any) error) error {
	var line string
	if decode(&line) == nil {
		if strings.ContainsAny(line, `"'`) {
			return errors.New(`command: quotes are not interpreted because no shell is used; write a list, such as [python3, "my lock.py"]`)
		}
		*c = strings.Fields(line)
		return nil
	}
	var words []word
	err := decode(&words)
	for _, w := range words {
		*c = append(*c, string(w))
	}
	return err
}

// variables are those of an environment.
type variables map[string]string

// UnmarshalYAML implements the interface of package yaml.
func (v *variables) UnmarshalYAML(decode func(any) error) error {
	var words map[string]word
	err := decode(&words)
	*v = variables{}
	for name, w := range words {
		if strings.Contains(name, "=") {
			return errors.New("env: write NAME: value, not NAME=value")
		}
		(*v)[name] = string(w)
	}
	return err
}

// word is a text as it was written: package yaml would make 1.1 of 1.10, and 8 of 010.
type word string

// UnmarshalYAML implements the interface of package yaml.
func (w *word) UnmarshalYAML(n ast.Node) error {
	switch n.Type() {
	case ast.IntegerType, ast.FloatType, ast.BoolType:
		*w = word(n.GetToken().Value)
		return nil
	}
	return yaml.NodeToValue(n, (*string)(w))
}

// yesOrNo reads a truth as people type it, in the words of older YAML too.
func yesOrNo(to *bool, text []byte) error {
	var said string
	err := yaml.Unmarshal(text, &said)
	*to = slices.Contains([]string{"true", "yes", "on"}, strings.ToLower(said))
	if err != nil || !*to && !slices.Contains([]string{"false", "no", "off"}, strings.ToLower(said)) {
		return fmt.Errorf("expected true or false, got %q", bytes.TrimSpace(text))
	}
	return nil
}

// whole reads a number, of which package yaml would drop a fraction.
func whole(to *int, text []byte) error {
	var n float64
	if err := yaml.Unmarshal(text, &n); err != nil || n != float64(int(n)) {
		return fmt.Errorf("expected a whole number, got %q", bytes.TrimSpace(text))
	}
	*to = int(n)
	return nil
}

// share reads a number, and says what is wanted without the words of Go.
func share(to *float64, text []byte) error {
	if yaml.Unmarshal(text, to) != nil {
		return fmt.Errorf("expected a number such as 0.01, got %q", bytes.TrimSpace(text))
	}
	return nil
}

// duration reads a duration with its unit, because a bare number would be nanoseconds.
func duration(to *time.Duration, text []byte) error {
	var written string
	err := yaml.Unmarshal(text, &written)
	if err == nil {
		*to, err = time.ParseDuration(written)
	}
	if err != nil || *to < 0 {
		return fmt.Errorf("expected a duration such as 5s, got %q", bytes.TrimSpace(text))
	}
	return nil
}
