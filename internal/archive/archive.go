// Package archive saves and loads runs. Each run has a directory, runs/<scenario>/<lock>/<world>-<seed>:
//
//	run.json       the configuration, written before the run
//	history.jsonl  the events, written before they are checked
//	verdict.json   the results of the checks
//	report.html    the HTML report, written last
//	shown.yaml     a scenario that reproduces a suspected violation, if any
//
// A run that crashes keeps the files written so far, so it can be checked or replayed later. A run that is interrupted
// does not replace a finished run of the same job. Each command also saves a [Result], which refers to its runs.
//
// It may import internal/world, and all that internal/world may import.
package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/world/resource/value"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
	"github.com/holdfast-io/holdfast/scenarios/draw"
)

// The files of a stored run.
const (
	RunFile     = "run.json"
	HistoryFile = "history.jsonl"
	VerdictFile = "verdict.json"
	ReportFile  = "report.html"
	shownFile   = "shown" // shown.yaml, shown-2.yaml, ...
)

// maxDocumentBytes limits a stored verdict or configuration. 10,000 violations take about 5 MiB.
const maxDocumentBytes = 256 << 20

// Job is the configuration of a run, complete enough to replay it.
type Job struct {
	// Scenario is a built-in name or the path of a file.
	Scenario string `json:"scenario"`
	Lock     string `json:"lock"`
	World    string `json:"world"`
	// Servers is the address of the external world's servers, without a
	// password. Address is the same with it, and is never stored.
	Servers string `json:"servers,omitempty"`
	Address string `json:"-"`
	// Image is the server image of the container world. The default is the one that make image builds.
	Image string `json:"image,omitempty"`
	// Server is a program that replaces the simulator's model of Redis, or is empty.
	Server string `json:"server,omitempty"`
	// Topology, if set, overrides the scenario's topology.
	Topology string        `json:"topology,omitempty"`
	Seed     uint64        `json:"seed"`
	TTL      time.Duration `json:"ttl_ns,omitempty"`
	// Nodes, if set, overrides the number of nodes of a quorum lock.
	Nodes int `json:"nodes,omitempty"`
	// Work, if set, lengthens the holds of the scenario slow-work. Other scenarios ignore it.
	Work time.Duration `json:"work_ns,omitempty"`
	// Nemesis lists families of faults, separated by commas. It and NemesisInterval replace the settings of the
	// scenario's random nemesis, and TimeLimit replaces its length. Other scenarios ignore all three.
	Nemesis         string        `json:"nemesis,omitempty"`
	NemesisInterval nemesis.Span  `json:"nemesis_interval,omitzero"`
	TimeLimit       time.Duration `json:"time_limit_ns,omitempty"`
	// Short makes such a scenario draw a short run instead of a long one.
	Short bool `json:"short,omitempty"`
	// Within, if set, keeps that run within a team's bounds.
	Within Within `json:"within,omitzero"`
	// Resource is where the protected resource is stored. Zero means in the harness. Its password is
	// not saved.
	Resource value.Place `json:"resource,omitzero"`
	// Inline is the text of a scenario that is not built in; Scenario is then
	// its path or its name.
	Inline string `json:"inline,omitempty"`
	// Plan replaces Inline in the jobs of a fault search, which are never stored, and Sites
	// asks for the call site of each command. Both are internal to that search.
	Plan  string `json:"plan,omitempty"`
	Sites bool   `json:"sites,omitempty"`
	// Unchecked skips the checks, for a search that needs only the history. Such a job is never stored.
	Unchecked bool `json:"unchecked,omitempty"`
	// Unconfirmed skips the runs that test suspicions, for a search that screens many jobs. Such a job is never stored.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
	// WallLimit is the wall-clock timeout of a simulated run. Zero means the default.
	WallLimit time.Duration `json:"wall_limit_ns,omitempty"`
	// Habits lists, one per line, the suspicions that the lock raises without any fault. They have
	// already been tested and are not tested again.
	Habits string `json:"habits,omitempty"`
	// Auto runs the job as the automatic suite does: the scenario is fitted to the lock, its
	// expectations are ignored, and a lock that is seen to renew its leases must keep doing so.
	Auto bool `json:"auto,omitempty"`
	// Probe makes the run observe what a Go lock can do, and Traits is what such runs found.
	// Both are internal to go test.
	Probe  string `json:"probe,omitempty"`
	Traits string `json:"traits,omitempty"`
}

// Within is a bounds file as it applies to the lock of a job. A stored run therefore needs no file.
type Within struct {
	judge.Within
	Bounds draw.Bounds `json:"bounds"`
	// Flags are those that have overridden the file, each after a space. The TTL is the job's.
	Flags string `json:"flags,omitempty"`
}

// IsRandom reports whether the job is one of the runs into which the time limit of a random nemesis is divided.
func (j Job) IsRandom() bool { return j.TimeLimit > 0 }

// Dir returns the run's directory under root. A scenario file contributes its base name without the
// extension.
func (j Job) Dir(root string) string {
	name := strings.TrimSuffix(filepath.Base(j.Scenario), filepath.Ext(j.Scenario))
	leaf := j.World
	if j.Topology != "" {
		leaf += "-" + j.Topology
	}
	if j.Nodes != 0 {
		leaf += fmt.Sprintf("-nodes%d", j.Nodes)
	}
	if j.Work != 0 {
		leaf += "-work" + text.Duration(j.Work)
	}
	if j.Server != "" { // programs of several versions often have one base name
		leaf += fmt.Sprintf("-server-%08x", crc32.ChecksumIEEE([]byte(j.Server)))
	}
	if j.Image != "" {
		leaf += "-" + strings.NewReplacer("/", "_", ":", "_", "@", "_").Replace(j.Image)
	}
	if j.Resource.Kind() != value.KindBuiltin {
		leaf += "-" + j.Resource.Kind()
	}
	if j.TTL != 0 {
		leaf += "-ttl" + j.TTL.String()
	}
	if j.Nemesis != "" {
		leaf += "-" + strings.ReplaceAll(j.Nemesis, ",", "+")
	}
	if !j.NemesisInterval.IsZero() {
		leaf += "-every" + j.NemesisInterval.String()
	}
	if bounds := j.Within.Bounds; !bounds.IsZero() {
		leaf += fmt.Sprintf("-within-%08x", crc32.ChecksumIEEE(fmt.Append(nil, bounds)))
	}
	if j.TimeLimit != 0 {
		leaf += "-" + text.Duration(j.TimeLimit)
	}
	if j.Auto {
		leaf += "-auto"
	}
	// The scenarios that holdfast saves have the same few names in every result.
	dir, err := filepath.Rel(root, filepath.Dir(j.Scenario))
	if isSaved := root != "" && err == nil && filepath.IsLocal(dir) && dir != "."; isSaved {
		leaf += fmt.Sprintf("-from-%08x", crc32.ChecksumIEEE([]byte(filepath.ToSlash(dir))))
	}
	leaf += fmt.Sprintf("-%d", j.Seed)
	return filepath.Join(root, name, infile.BaseName(j.Lock), leaf)
}

// CheckRoot creates the runs directory and verifies that it is writable, before any run depends on it.
func CheckRoot(root string) error {
	if err := os.MkdirAll(root, 0o755); err != nil {
		return fmt.Errorf("create the runs directory: %w", err)
	}
	f, err := os.CreateTemp(root, ".holdfast-*")
	if err != nil {
		return fmt.Errorf("the runs directory is not writable: %w", err)
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// Begin creates the run's directory, locks it until release is called, and writes the configuration. It returns
// [ErrLocked] if another run is writing there.
//
// It clears the directory, unless that has a finished run of the same job. It then returns that run's history hash as
// finished, and the caller must store nothing before the new run has finished too; see [Supersede].
func Begin(dir string, j Job) (finished string, release func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", nil, fmt.Errorf("create the run directory: %w", err)
	}
	release, err = LockDir(dir)
	if err != nil {
		return "", nil, err
	}
	j.Servers = secret.Hide(j.Servers)
	if finished = FinishedHistory(dir); finished == "" || !hasJob(dir, j) {
		finished, err = "", removeResults(dir)
	}
	for _, name := range []string{RunFile, HistoryFile, VerdictFile, ReportFile} { // remove temporary files of killed runs
		temps, unlisted := outfile.Unfinished(dir, name)
		err = errors.Join(err, unlisted)
		for _, temp := range temps {
			err = errors.Join(err, os.Remove(temp))
		}
	}
	if err != nil {
		err = fmt.Errorf("remove the previous run: %w", err)
	} else {
		err = writeJSON(filepath.Join(dir, RunFile), j)
	}
	if err != nil {
		release()
		return "", nil, err
	}
	return finished, release, nil
}

// FinishedHistory returns the hash of the history of the run in dir, or "" unless that has finished without an error.
func FinishedHistory(dir string) string {
	if r, err := ReadVerdict(dir); err == nil && r.Error == "" {
		return r.HistorySHA256
	}
	return ""
}

// hasJob reports whether the run in dir has the configuration j, apart from what is never stored.
func hasJob(dir string, j Job) bool {
	stored, unread := ReadJob(dir)
	want, unencoded := json.Marshal(j)
	got, err := json.Marshal(stored)
	return errors.Join(unread, unencoded, err) == nil && bytes.Equal(got, want)
}

// Supersede prepares dir for a run that replaces the one whose history has the hash finished. If both have the same
// history, it removes no file that the new run will write, so that the directory has a whole run at every instant.
func Supersede(dir, finished string, r judge.Run, getsReport bool) (err error) {
	if r.HistorySHA256 != finished {
		err = removeResults(dir)
	} else if !getsReport {
		err = outfile.Remove(filepath.Join(dir, ReportFile))
	}
	if err != nil {
		return fmt.Errorf("remove the previous run: %w", err)
	}
	return nil
}

// removeResults removes the files that a run writes after its configuration.
func removeResults(dir string) error {
	for _, name := range []string{HistoryFile, VerdictFile, ReportFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return outfile.RemoveScenarios(filepath.Join(dir, shownFile))
}

// Remove deletes a stored run, unless another run is writing there. Its directory stays if it has other files.
func Remove(dir string) error {
	release, err := LockDir(dir)
	if err != nil {
		return err
	}
	err = errors.Join(removeResults(dir), os.Remove(filepath.Join(dir, RunFile)))
	release()
	return errors.Join(err, os.Remove(dir))
}

// SaveHistory writes the history, and returns its hash.
func SaveHistory(dir string, h *history.History) (sha256 string, err error) {
	file, sha256, err := h.Encode()
	if err != nil {
		return "", fmt.Errorf("encode the history: %w", err)
	}
	return sha256, outfile.Write(filepath.Join(dir, HistoryFile), file)
}

// SaveVerdict writes the verdict.
func SaveVerdict(dir string, r judge.Run) error {
	var b bytes.Buffer
	if err := reports.JSON(&b, reports.Document{Schema: reports.Schema, Runs: []judge.Run{r}}); err != nil {
		return fmt.Errorf("encode the verdict: %w", err)
	}
	return outfile.Write(filepath.Join(dir, VerdictFile), b.Bytes())
}

// maxShownFiles limits the reproduction scenarios saved with a run.
const maxShownFiles = 8

func shownName(i int) string {
	if i == 0 {
		return shownFile + ".yaml"
	}
	return fmt.Sprintf("%s-%d.yaml", shownFile, i+1)
}

// SaveShown writes the first few distinct scenarios that reproduce a run's suspected violations. It
// returns their paths, keyed by text.
func SaveShown(dir string, texts []string) (map[string]string, error) {
	paths := map[string]string{}
	for _, text := range texts {
		if paths[text] != "" || len(paths) == maxShownFiles {
			continue
		}
		path, err := outfile.WriteScenario(filepath.Join(dir, shownName(len(paths))), []byte(text))
		if err != nil {
			return paths, fmt.Errorf("save the reproduction of a suspected violation: %w", err)
		}
		paths[text] = path
	}
	return paths, nil
}

// SaveReport writes the HTML report to a run's directory and returns its path.
func SaveReport(dir string, r judge.Run, h *history.History) (string, error) {
	path := filepath.Join(dir, ReportFile)
	return path, WriteReport(path, r, h, nil)
}

// WriteReport writes the HTML report to path. gathered has the facts of the history, or is nil.
func WriteReport(path string, r judge.Run, h *history.History, gathered *facts.Facts) error {
	var b bytes.Buffer
	if err := page.Write(&b, r, h, gathered); err != nil {
		return err
	}
	return outfile.Write(path, b.Bytes())
}

// ReadHistory reads a history from a file or a run's directory, and also returns the file's path.
// For a truncated history it returns the readable part along with the error.
func ReadHistory(path string) (*history.History, string, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, HistoryFile)
	}
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return nil, path, fmt.Errorf("open the history: %w", err)
	}
	defer f.Close()
	if err := infile.Fits(f, history.MaxFile); err != nil {
		return nil, path, fmt.Errorf("%s: %w", path, err)
	}
	h, err := history.ReadAll(f)
	if err != nil {
		return h, path, fmt.Errorf("%s: %w", path, err)
	}
	return h, path, nil
}

// ReadJob reads a run's configuration, given its directory or any file in it.
func ReadJob(path string) (Job, error) {
	var j Job
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		path = filepath.Dir(path)
	}
	path = filepath.Join(path, RunFile)
	b, err := infile.ReadFile(os.OpenFile, path, maxDocumentBytes)
	if err != nil {
		return j, fmt.Errorf("read the run's configuration: %w", err)
	}
	// Reject unknown keys: ignoring one could silently replay a different run.
	if err := infile.JSON(b, &j, true); err != nil {
		return j, fmt.Errorf("%s: %w", path, err)
	}
	if j.TTL < 0 {
		return j, fmt.Errorf("%s: ttl_ns is %d, but must be positive", path, j.TTL)
	}
	return j, nil
}

// ReadVerdict reads a stored verdict.
func ReadVerdict(dir string) (judge.Run, error) {
	return VerdictOf(os.OpenFile, filepath.Join(dir, VerdictFile))
}

// VerdictOf reads a verdict file with open, which is [os.OpenFile] or the method of an [os.Root].
func VerdictOf(open func(string, int, os.FileMode) (*os.File, error), path string) (judge.Run, error) {
	b, err := infile.ReadFile(open, path, maxDocumentBytes)
	if err != nil {
		return judge.Run{}, fmt.Errorf("read the verdict: %w", err)
	}
	var d reports.Document
	if err := infile.JSON(b, &d, false); err != nil {
		return judge.Run{}, fmt.Errorf("%s: %w", path, err)
	}
	if d.Schema != reports.Schema || len(d.Runs) != 1 {
		return judge.Run{}, fmt.Errorf("%s: does not contain exactly one run in the format %s", path, reports.Schema)
	}
	r := d.Runs[0]
	for _, text := range []*string{&r.World, &r.Repeat, &r.Error} { // older sweeps stored server addresses with passwords
		*text = secret.In(*text)
	}
	return r, nil
}

func writeJSON(path string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	return outfile.Write(path, append(b, '\n'))
}
