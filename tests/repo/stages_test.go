package repo

import (
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const applicationTester = "internal/app"

// stages lists the packages of the application tester, each with the packages of the tester that it
// may import. Each comes after all that it imports. The runner does not know what a lock is, the
// rules cannot see a plan, and the search knows neither how a run is executed nor what is copied.
var stages = []struct{ name, imports string }{
	{"format", ""},
	{"orders", ""},
	{"plan", "orders"},
	{"trace", "format orders"},
	{"options", "plan trace"},
	{"idle", "trace"},
	{"wire", "trace"},
	{"incremental", ""},
	{"tlsproxy", "incremental"},
	{"wiremock", ""},
	{"outbound", "trace wire incremental wiremock"},
	{"deployment", "trace wire"},
	{"dbcache", ""},
	{"backend", "trace wire"},
	{"runner", "format orders deployment plan trace idle wire wiremock outbound"},
	{"subprocess", "options plan trace wire tlsproxy wiremock deployment dbcache backend runner"},
	{"facts", "format trace"},
	{"causes", "format trace facts"},
	{"schedule", "format trace facts causes"},
	{"finding", "format plan trace facts causes schedule"},
	{"serial", "format plan trace facts"},
	{"search", "format orders outbound deployment plan options trace facts causes finding serial"},
	{"copies", "plan trace idle runner facts search"},
	{"ahead", "trace"},
	{".", "trace runner facts finding search copies ahead"},
}

// stageOf returns the name of a directory in the table of stages.
func stageOf(dir string) (name string, ok bool) {
	if dir == applicationTester {
		return ".", true
	}
	return strings.CutPrefix(dir, applicationTester+"/")
}

func TestStagesImportInOneDirection(t *testing.T) {
	allowed := map[string][]string{}
	for _, s := range stages {
		for imported := range strings.FieldsSeq(s.imports) {
			if _, isEarlier := allowed[imported]; !isEarlier {
				t.Errorf("the stage %s may import %s, which does not come before it", s.name, imported)
			}
		}
		allowed[s.name] = strings.Fields(s.imports)
	}
	for _, s := range sources(t) {
		from, isStage := stageOf(path.Dir(s.path))
		if !isStage || strings.HasSuffix(s.path, "_test.go") {
			continue
		}
		if _, isListed := allowed[from]; !isListed {
			t.Errorf("%s: add %s to the table of stages", s.path, from)
		}
		for _, imp := range s.file.Imports {
			target, _ := strconv.Unquote(imp.Path.Value) // the parser has accepted it
			to, isStage := stageOf(strings.TrimPrefix(target, module+"/"))
			if isStage && !slices.Contains(allowed[from], to) {
				t.Errorf("%s: the stage %s may not import %s", s.path, from, to)
			}
		}
	}
}

// The other tests would pass if a stage had moved out of their sight.
func TestEveryStageHasSources(t *testing.T) {
	for _, stage := range stages {
		dir := path.Join(applicationTester, stage.name)
		if !slices.ContainsFunc(sources(t), func(s source) bool { return path.Dir(s.path) == dir }) {
			t.Errorf("no Go file was read in %s", dir)
		}
	}
}

// The runner decodes each event once. A rule that read the text for reports would depend on how
// secrets are hidden.
func TestRulesReadNoText(t *testing.T) {
	for _, s := range sources(t) {
		if stage, _ := stageOf(path.Dir(s.path)); stage != "causes" || strings.HasSuffix(s.path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(s.path)
		if err != nil {
			t.Fatal(err)
		}
		for _, banned := range []string{".Shown", `"regexp"`} {
			if strings.Contains(string(text), banned) {
				t.Errorf("%s uses %s: give the event a verb, an outcome or a hash instead", s.path, banned)
			}
		}
	}
}

func TestStagesHaveShortLines(t *testing.T) {
	const maxColumns, tabWidth = 120, 4
	older := []string{"orders", "wire", "backend", "subprocess"}
	for _, s := range sources(t) {
		stage, isStage := stageOf(path.Dir(s.path))
		isOlderTest := stage == "." && strings.HasSuffix(s.path, "_test.go")
		if !isStage || slices.Contains(older, stage) || isOlderTest {
			continue
		}
		text, err := os.ReadFile(s.path)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if n := len([]rune(strings.ReplaceAll(line, "\t", strings.Repeat(" ", tabWidth)))); n > maxColumns {
				t.Errorf("%s:%d has %d columns, more than %d", s.path, i+1, n, maxColumns)
			}
		}
	}
}
