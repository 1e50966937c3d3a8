// Package adapters holds the adapters for lock libraries in other languages, one directory per
// language. One adapter of each language is also the starter that holdfast new-adapter
// generates; the directory start has the templates of its tests.
//
// Package internal/lock/adapter runs them.
//
// To add a lock, put its adapter and its lock file into the directory of its language, add the library's version to the
// list there, and add its tests to adapters_test.go.
//
// It may import reports, and all that reports may import.
package adapters

import (
	"cmp"
	"embed"
	"path"
	"regexp"
	"strings"
	"text/template"
)

//go:embed start python/*.py python/*.yaml node/*.js node/*.yaml java/*.java java/*.yaml java/pom.xml php ruby
var files embed.FS

// Language is a language for which an adapter can be generated.
type Language struct {
	Name string
	// Install is the command that installs the starter's dependencies and compiles it.
	Install string
	// Package is the command that installs the language's holdfast package from a built file, which
	// must come first. It is empty if the adapter implements the protocol itself.
	Package string
	// Version is the version of that package, for generated files that must name it.
	Version string

	// The starter adapter's lock file and source file.
	file, program string
	// Templates for a generated adapter: the path and command of its program, and those of its test.
	programPath, command, test, runTest string
}

// Languages returns the supported languages.
func Languages() []Language {
	return []Language{{
		Name: "java", Install: "mvn -q dependency:copy-dependencies test-compile",
		file: "redisson.yaml", program: "RedissonLock.java",
		Package:     "mvn -q install:install-file -Dfile=holdfast-VERSION.jar -DpomFile=holdfast-VERSION.pom",
		programPath: "src/test/java/{{.Class}}Adapter.java",
		command:     "java -XX:TieredStopAtLevel=1 -cp target/test-classes:target/classes:target/dependency/* {{.Class}}Adapter",
		test:        "src/test/java/{{.Class}}HoldfastTest.java", runTest: "mvn -q dependency:copy-dependencies test",
	}, {
		// The .cjs extension also works in a package of ES modules.
		Name: "node", Install: "npm install ioredis redlock@4",
		file: "node-redlock.yaml", program: "node_redlock.js",
		Package:     "npm install --save-dev ./holdfast-VERSION.tgz",
		programPath: "{{.Word}}_adapter.cjs", command: "node {{.Word}}_adapter.cjs",
		test: "{{.Word}}_holdfast.test.cjs", runTest: "node --test {{.Word}}_holdfast.test.cjs",
	}, {
		Name: "php", Install: "pecl install redis && composer require --dev phpunit/phpunit",
		file: "php-redis.yaml", program: "php_redis.php",
		programPath: "{{.Word}}_adapter.php", command: "php {{.Word}}_adapter.php",
		test: "{{.Class}}HoldfastTest.php", runTest: "vendor/bin/phpunit {{.Class}}HoldfastTest.php",
	}, {
		Name: "python", Install: "pip install redis pytest",
		file: "redis-py.yaml", program: "redis_py.py",
		Package:     "pip install ./holdfast-*.whl   # or, with a clone: export PYTHONPATH=CLONE/packages/python/src",
		programPath: "{{.Word}}_adapter.py", command: "python3 {{.Word}}_adapter.py",
		test: "test_{{.Word}}_holdfast.py", runTest: "pytest test_{{.Word}}_holdfast.py",
	}, {
		Name: "ruby", Install: "gem install redis",
		file: "ruby-redis.yaml", program: "ruby_redis.rb",
		programPath: "{{.Word}}_adapter.rb", command: "ruby {{.Word}}_adapter.rb",
		test: "{{.Word}}_holdfast_test.rb", runTest: "ruby {{.Word}}_holdfast_test.rb",
	}}
}

// Start is a generated adapter.
type Start struct {
	Files []File
	// Test is the command that runs its test.
	Test string
}

// File is a file of a generated adapter.
type File struct {
	Path, About, Text string
	// Shared is set if all locks of a project use one copy, so that an existing file is kept.
	Shared bool
}

// names is the data of the templates.
type names struct{ Name, Word, Class, Gate, Redisson, Version string }

var (
	redissonVersion = regexp.MustCompile(`redisson</artifactId>\s*<version>(.*)<`)
	// replacedLines matches the lines of the starter's lock file that a generated one omits or replaces.
	replacedLines = regexp.MustCompile(`(?m)^(#|about:|command:|env:).*\n`)
)

// Begin generates an adapter. The name may contain letters, digits, - and _.
func (l Language) Begin(name string) Start {
	n := names{
		Name: name, Word: strings.ReplaceAll(name, "-", "_"), Redisson: redissonVersion.FindStringSubmatch(embedded("java", "pom.xml"))[1],
		Gate: "holdfast gate --lock " + name + ".yaml --baseline " + name + ".baseline.json --quiet", Version: cmp.Or(l.Version, "0.0.0"),
	}
	for part := range strings.FieldsFuncSeq(n.Word, func(r rune) bool { return r == '_' }) {
		n.Class += strings.ToUpper(part[:1]) + part[1:]
	}
	renamed := strings.NewReplacer("RedissonLock", n.Class+"Adapter", "../../packages/node/lib/adapter.js", "holdfast/adapter")
	file := "# holdfast checks every guarantee declared here: remove those that your lock does not give.\n# https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md#lock-files\n" +
		"command: " + n.fill(l.command) + "\n" + replacedLines.ReplaceAllString(embedded(l.Name, l.file), "")
	program := renamed.Replace(embedded(l.Name, l.program))
	if l.Name != "ruby" { // it has no hold
		program += embedded("start", "shapes"+path.Ext(l.program)+".tmpl")
	}
	s := Start{Test: n.fill(l.runTest), Files: []File{
		{Path: n.fill(l.programPath), About: "calls a popular lock library: replace it with your lock", Text: program},
		{Path: name + ".yaml", About: "how to start the adapter, and what the lock guarantees", Text: file},
		{Path: n.fill(l.test), About: "the test", Text: n.fill(embedded("start", "test"+path.Ext(l.program)+".tmpl"))},
		{Path: name + ".baseline.json", About: "the findings that the test accepts: none yet", Text: `{"schema": "holdfast/baseline/v2", "findings": []}` + "\n"},
	}}
	if l.Name == "java" {
		s.Files = append(s.Files, File{"pom.xml", "must list io.github.holdfast-io:holdfast, org.junit.jupiter:junit-jupiter, and org.redisson:redisson while the adapter uses it", n.fill(embedded("start", "pom.xml.tmpl")), true})
	}
	return s
}

func (n names) fill(text string) string {
	var b strings.Builder
	if err := template.Must(template.New("").Parse(text)).Execute(&b, n); err != nil {
		panic(err) // a test executes every template
	}
	return b.String()
}

func embedded(dir, name string) string {
	text, err := files.ReadFile(path.Join(dir, name))
	if err != nil {
		panic(err) // a test reads every file
	}
	return string(text)
}
