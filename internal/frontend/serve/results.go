package serve

import (
	"cmp"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
)

// The depths of directories below the root.
const (
	runDepth       = 3 // SCENARIO/LOCK/WORLD-SEED
	maxResultDepth = 5 // gate/LOCK/HASH/SHARD/incomplete
)

// result is the stored result of a command.
type result struct {
	// ID is its directory relative to the root.
	ID string
	At time.Time
	archive.Result
}

// scan returns the results, the newest first, and the runs at the usual depth. Only its result leads to a run of a gate.
func (x *index) scan() (results []result, runIDs []string) {
	_ = fs.WalkDir(x.root, ".", func(name string, d fs.DirEntry, err error) error {
		dir, depth := path.Dir(name), strings.Count(name, "/")
		switch {
		case err != nil: // an unreadable directory is skipped
		case d.IsDir() && (depth == maxResultDepth || d.Name() == archive.DraftDir):
			return fs.SkipDir
		case d.Name() == archive.RunFile && depth == runDepth:
			runIDs = append(runIDs, dir)
		case d.Name() == archive.ResultFile:
			if r, ok := x.result(dir); ok {
				results = append(results, r)
			}
		}
		return nil
	})
	slices.SortFunc(results, func(a, b result) int { return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.ID, b.ID)) })
	return results, runIDs
}

// result returns the result in a directory, and whether it has one. If it is unreadable, its headline
// has the reason.
func (x *index) result(id string) (result, bool) {
	file := path.Join(id, archive.ResultFile)
	info, err := x.root.Stat(file)
	if err != nil || !fs.ValidPath(id) {
		return result{}, false
	}
	r := result{ID: id, At: info.ModTime()}
	if r.Result, err = archive.ReadResult(x.root.OpenFile, file); err != nil {
		r.Word, r.Verdict, r.Headline = "UNREADABLE", "error", err.Error()
	}
	return r, true
}

func (r result) runID(ref archive.RunRef) string { return path.Join(r.ID, ref.Dir) }

// runsOf returns the runs of a result that are still stored. A later command may have repeated or removed others.
func (x *index) runsOf(r result) (all []entry) {
	for _, ref := range r.Runs {
		if e, ok := x.find(r.runID(ref)); ok && e.Run.HistorySHA256 == ref.HistorySHA256 {
			all = append(all, e)
		}
	}
	return all
}

// Limits of the list. A result with more runs links to their table.
const (
	maxResults    = 200
	maxInlineRuns = 12
)

// resultRow is a result in the list.
type resultRow struct {
	result
	URL, When string
	// Rows are its runs, if it has few of them and no findings.
	Rows []reports.Heading
}

func (s *server) resultRow(r result) resultRow {
	row := resultRow{result: r, When: r.At.UTC().Format(time.DateTime)}
	link := func(url string) string {
		if url == "" {
			return ""
		}
		file, fragment, hasFragment := strings.Cut(url, "#")
		if hasFragment {
			fragment = "#" + fragment
		}
		return pathOf(r.ID, file) + fragment
	}
	row.URL = link(r.Page)
	for _, h := range row.Each() {
		h.Page = link(h.Page)
	}
	if len(r.Findings) == 0 && len(r.Runs) <= maxInlineRuns {
		for _, e := range s.runs.runsOf(r) {
			h := e.Heading.Naming(e.Run)
			h.Page = pathOf(e.ID, archive.ReportFile)
			row.Rows = append(row.Rows, h)
		}
	}
	return row
}

// home is the data of the first page.
type home struct {
	Results []resultRow
	// Older counts the results that are not shown.
	Older int
	// Findings and Runs belong to no result, because a package, an earlier version or a killed command has stored them.
	Findings []findingRow
	Runs     listing
}

func (s *server) home(w http.ResponseWriter, _ *http.Request) {
	results, runIDs := s.runs.scan()
	h := home{Older: max(len(results)-maxResults, 0)}
	isListed := map[string]bool{}
	for i, r := range results {
		if i < maxResults {
			h.Results = append(h.Results, s.resultRow(r))
		}
		isListed[path.Dir(r.ID)] = true
		for _, ref := range r.Runs {
			isListed[r.runID(ref)] = true
		}
	}
	h.Findings = s.findings(isListed)
	h.Runs.setRows(s.runs.newestFirst(slices.DeleteFunc(runIDs, func(id string) bool { return isListed[id] })))
	s.render(w, http.StatusOK, "home", h)
}

// resultPage serves one of the pages that a command has written for its result.
func (s *server) resultPage(w http.ResponseWriter, r result, name string) {
	f, err := infile.Open(s.root.OpenFile, path.Join(r.ID, name))
	if err != nil {
		s.fail(w, http.StatusNotFound, "This page cannot be read", "Run this command again: "+r.Command)
		return
	}
	defer f.Close()
	setPageHeaders(w, page.Policy())
	_ = s.copyWithLinks(w, f) // the client may have disconnected
}
