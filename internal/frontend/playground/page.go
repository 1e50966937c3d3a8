package playground

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/internal/lock/bounds/htmlpage"
	"github.com/holdfast-io/holdfast/reports/ladder"
	"github.com/holdfast-io/holdfast/scenarios"
)

var (
	//go:embed assets/index.html
	indexHTML string
	//go:embed assets/top.html
	topHTML string
	//go:embed assets/style.css
	styleCSS string
	//go:embed assets/play.js
	playJS string
	//go:embed assets/worker.js
	workerJS string
	//go:embed assets/offline.js
	offlineJS string
	//go:embed assets/common.js
	commonJS string
	//go:embed assets/risk.html
	riskHTML string
	//go:embed assets/risk.js
	riskJS string
	//go:embed assets/bounds.html
	boundsHTML string
	//go:embed assets/bounds.js
	boundsJS string
)

// preset is a predefined set of choices, such as the strongest case for each side of the Redlock debate.
type preset struct {
	Name, About string
	of          Choices
}

// Choices returns the preset's choices as JSON for the page's script.
func (s preset) Choices() (string, error) {
	b, err := json.Marshal(s.of)
	return string(b), err
}

var presets = []preset{
	{"Kleppmann: a long pause", "The holder is paused past the end of its lease just before it writes.",
		Choices{Lock: "redlock", TTL: 10, Pause: 15, Moment: BeforeWrite, Resource: scenarios.Plain, Seed: 1}},
	{"The same with fencing tokens", "The store rejects the late write because its fencing token is stale.",
		Choices{Lock: "basic+fence", TTL: 10, Pause: 15, Moment: BeforeWrite, Resource: scenarios.Guarded, Seed: 1}},
	{"Kleppmann: a clock jumps", "A lease expires early on one of five nodes, which then votes for a second client.",
		Choices{Lock: "redlock", TTL: 10, Jump: 20, Moment: BeforeWrite, Resource: scenarios.Plain, Seed: 1}},
	{"Sanfilippo: the pause comes too early", "Redlock measures how long the acquire took and discards a stale grant.",
		Choices{Lock: "redlock", TTL: 10, Pause: 15, Moment: BeforeYes, Resource: scenarios.Plain, Seed: 1}},
	{"Sanfilippo: check and set", "The store accepts a write only if the value has not changed since the writer read it, so no fencing tokens are needed.",
		Choices{Lock: "redlock", TTL: 10, Pause: 15, Moment: BeforeWrite, Resource: scenarios.Checked, Seed: 1}},
	{"A node loses its data", "One of five nodes restarts without its data and votes for a second client.",
		Choices{Lock: "redlock", TTL: 10, Forgets: true, Moment: BeforeWrite, Resource: scenarios.Plain, Seed: 1}},
	{"No faults", "Two clients take turns.",
		Choices{Lock: "basic", TTL: 10, Moment: BeforeWrite, Resource: scenarios.Plain, Seed: 1}},
}

// choice is an entry of the list of locks.
type choice struct{ Name, Says string }

func locks() []choice {
	says := map[string]string{
		"basic": "one Redis", "basic+fence": "one Redis, with fencing tokens", "watchdog": "one Redis, renewed while the work lasts",
		"redlock": "Redlock on five nodes", "reference": "holdfast's reference lock, which notifies its holder when the lease expires",
	}
	var all []choice
	for _, name := range Locks {
		all = append(all, choice{name, says[name]})
	}
	return all
}

// Where the page's runs execute.
const (
	inWorker = "worker" // in the browser
	onServer = "server"
)

// pages returns the files that a browser needs with either engine.
func pages(engine string) map[string][]byte {
	return map[string][]byte{
		"index.html": renderTemplate(indexHTML, "./", engine), "play.js": []byte(commonJS + playJS),
		"risk.html": renderTemplate(riskHTML, "risk.html", engine), "risk.js": []byte(commonJS + riskJS),
		"bounds.html": renderTemplate(boundsHTML, "bounds.html", engine), "bounds.js": []byte(commonJS + boundsJS),
	}
}

// links lead from each page to the others.
var links = []struct{ Path, Text string }{{"./", "One run"}, {"bounds.html", "Bounds"}, {"risk.html", "Risk"}}

func renderTemplate(layout, path, engine string) []byte {
	var b bytes.Buffer
	page := template.Must(template.New("").Parse(layout))
	template.Must(page.New("top").Parse(topHTML))
	err := page.Execute(&b, map[string]any{
		"Engine": engine, "CSS": template.CSS(ladder.Palette + styleCSS), "Stories": presets, "Locks": locks(), "File": File, "Sliders": sliders,
		"BoundSliders": boundSliders, "BoundsCSS": template.CSS(htmlpage.CSS), "LargestSeed": largestSeed,
		"Links": links, "Path": path, "IsServed": engine == onServer,
	})
	if err != nil {
		panic(err) // the template and its data are fixed
	}
	return b.Bytes()
}

// policy is the page's Content Security Policy: only its own script and server. The diagrams need
// inline styles.
const policy = "default-src 'none'; script-src 'self'; connect-src 'self'; img-src data:; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// Limits on the size of a request, and on how many are served at once.
const (
	maxRequestBytes = 4096
	maxConcurrent   = 2
)

// Handler serves the page and executes its runs. Mount it at a path that ends with a slash. Its pages link to the
// list of results at the root.
func Handler() http.Handler {
	mux := http.NewServeMux()
	for name, text := range pages(onServer) {
		kind := "text/html"
		if strings.HasSuffix(name, ".js") {
			kind = "text/javascript"
		}
		mux.HandleFunc("GET /"+strings.Replace(name, "index.html", "{$}", 1), func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Security-Policy", policy)
			w.Header().Set("Content-Type", kind+"; charset=utf-8")
			_, _ = w.Write(text) // the client may have disconnected
		})
	}
	mux.Handle("POST /answer", limitConcurrency(func(ctx context.Context, w http.ResponseWriter, request []byte) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(Play(ctx, request))
	}))
	mux.Handle("POST /risk", streamAnswers(Risk))
	mux.Handle("POST /bounds", streamAnswers(Bounds))
	return http.NewCrossOriginProtection().Handler(mux)
}

// streamAnswers returns a handler that sends each answer to a question as a line, as soon as it is known.
func streamAnswers(ask func(ctx context.Context, request []byte, emit func([]byte), between func())) http.Handler {
	return limitConcurrency(func(ctx context.Context, w http.ResponseWriter, request []byte) {
		w.Header().Set("Content-Type", "application/x-ndjson")
		ask(ctx, request, func(line []byte) {
			_, _ = w.Write(append(line, '\n')) // if the client has disconnected, ctx is canceled
			_ = http.NewResponseController(w).Flush()
		}, nil)
	})
}

// limitConcurrency returns a handler that reads the request and calls answer, at most maxConcurrent at a time.
func limitConcurrency(answer func(context.Context, http.ResponseWriter, []byte)) http.HandlerFunc {
	slots := make(chan struct{}, maxConcurrent)
	return func(w http.ResponseWriter, r *http.Request) {
		request, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
		if err != nil {
			http.Error(w, "the request is too large", http.StatusRequestEntityTooLarge)
			return
		}
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-r.Context().Done():
			return
		}
		answer(r.Context(), w, request)
	}
}

// initialAnswer returns the result of the first preset as JSON, in narrow and wide layouts. The page
// shows it while the simulator downloads.
func initialAnswer() []byte {
	result := func(columns int) []byte {
		request, err := json.Marshal(Request{Choices: presets[0].of, Columns: columns})
		if err != nil {
			panic(err) // plain fields
		}
		return Play(context.Background(), request)
	}
	return fmt.Appendf(nil, `{"slimBelow": %d, "slim": %s, "wide": %s}`, slimBelow, result(40), result(slimBelow))
}

// Site writes the playground to dir as a static site. Its arguments program and support are the
// simulator's WebAssembly binary and Go's wasm_exec.js.
func Site(dir string, program, support []byte) error {
	var packed bytes.Buffer
	z, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return fmt.Errorf("compress the simulator: %w", err)
	}
	if _, err = z.Write(program); err == nil {
		err = z.Close()
	}
	if err != nil {
		return fmt.Errorf("compress the simulator: %w", err)
	}
	files := pages(inWorker)
	files["worker.js"], files["wasm_exec.js"], files["holdfast.wasm.gz"] = []byte(workerJS), support, packed.Bytes()
	files["play.js"] = bytes.Replace(files["play.js"], []byte("const opening = null"), append([]byte("const opening = "), initialAnswer()...), 1)
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		sum.Write(files[name])
	}
	files["offline.js"] = []byte(strings.Replace(offlineJS, "{{.Version}}", fmt.Sprintf("holdfast-%x", sum.Sum(nil)[:8]), 1))
	var errs []error
	for name, text := range files {
		errs = append(errs, outfile.Write(filepath.Join(dir, name), text))
	}
	return errors.Join(errs...)
}
