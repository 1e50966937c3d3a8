package serve

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/reports/page"
	"github.com/holdfast-io/holdfast/store"
)

// mostKept is how many bytes of drawn pages are kept, packed. The page of the longest
// run has 4 MB.
const mostKept = 32 << 20

// drawings are the pages that had to be drawn. To draw one takes as much memory as its
// run has events, so one is drawn at a time, and who asks for the same one meanwhile
// gets it too.
type drawings struct {
	turn chan struct{} // holds a token while somebody draws

	mu   sync.Mutex
	kept []drawing // the one that was asked for last stands last
}

// drawing is a page, packed by gzip.
type drawing struct {
	// of names the run, and its files as they were.
	of   string
	page []byte
}

func newDrawings() *drawings { return &drawings{turn: make(chan struct{}, 1)} }

// alone calls f while nobody else draws, unless ctx ends before its turn comes.
func (d *drawings) alone(ctx context.Context, f func() error) error {
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// get gives a page that is kept, or lets it be drawn.
func (d *drawings) get(ctx context.Context, of string, draw func(io.Writer) error) ([]byte, error) {
	if page, ok := d.find(of); ok {
		return page, nil
	}
	var packed []byte
	err := d.alone(ctx, func() error {
		if page, ok := d.find(of); ok { // drawn while this one waited
			packed = page
			return nil
		}
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		if err := errors.Join(draw(z), z.Close()); err != nil {
			return err
		}
		packed = b.Bytes()
		d.keep(drawing{of, packed})
		return nil
	})
	return packed, err
}

func (d *drawings) find(of string) ([]byte, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	i := slices.IndexFunc(d.kept, func(k drawing) bool { return k.of == of })
	if i < 0 {
		return nil, false
	}
	k := d.kept[i]
	d.kept = append(slices.Delete(d.kept, i, i+1), k)
	return k.page, true
}

// keep keeps a page, and lets go of those that nobody has asked for lately.
func (d *drawings) keep(k drawing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.kept = append(d.kept, k)
	size := 0
	for i := len(d.kept) - 1; i >= 0; i-- {
		if size += len(d.kept[i].page); size > mostKept {
			d.kept = slices.Delete(d.kept, 0, i+1)
			return
		}
	}
}

// report sends the page of a run: the one that lies there, if this program would draw
// the same, or one that is drawn anew, so that a run without a report has one too.
func (s *server) report(w http.ResponseWriter, r *http.Request, id string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", page.Policy()+"; frame-ancestors 'none'")
	if f, ok := s.written(id); ok {
		defer f.Close()
		_, _ = io.Copy(w, f) // the browser may have gone
		return
	}
	packed, err := s.drawn.get(r.Context(), s.stamp(id), func(to io.Writer) error {
		run, h, err := s.read(id)
		if err != nil {
			return err
		}
		return page.Write(to, run, h)
	})
	switch {
	case r.Context().Err() != nil: // nobody waits for it any more
		return
	case err != nil:
		w.Header().Del("Content-Security-Policy")
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	}
	w.Header().Set("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(packed)
		return
	}
	if z, err := gzip.NewReader(bytes.NewReader(packed)); err == nil { // it was packed here
		_, _ = io.Copy(w, z)
	}
}

// written opens the report that lies in a run's folder, if it is newer than what it is
// about and has the script of this program: another one would not be let run.
func (s *server) written(id string) (*os.File, bool) {
	f, err := infile.Open(s.root.OpenFile, id+"/"+store.ReportFile)
	if err != nil {
		return nil, false
	}
	head := make([]byte, 1<<10)
	n, _ := io.ReadFull(f, head) // a short one is none of ours
	info, err := f.Stat()
	ok := err == nil && page.Ours(head[:n])
	for _, name := range []string{store.VerdictFile, store.HistoryFile} {
		about, missing := s.root.Stat(id + "/" + name)
		ok = ok && missing == nil && !about.ModTime().After(info.ModTime())
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil || !ok {
		_ = f.Close() // it was read only
		return nil, false
	}
	return f, true
}

// stamp is a run and what changes when one of its files does.
func (s *server) stamp(id string) string {
	for _, name := range []string{store.VerdictFile, store.HistoryFile, store.RunFile} {
		if info, err := s.root.Stat(id + "/" + name); err == nil {
			id += fmt.Sprintf(" %d %d", info.Size(), info.ModTime().UnixNano())
		} else {
			id += " -"
		}
	}
	return id
}
