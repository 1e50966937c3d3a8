package runner

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/outbound"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// mark is one effect of an actor, for [run.takeFingerprint].
type mark struct {
	at     time.Duration
	worker int
	// hash identifies the effect, and outline the effect without its opaque IDs.
	hash, outline string
}

// timeBasedUUID matches a UUID of version 1 or 7, and captures the part without the timestamp. Fingerprints
// ignore the timestamp, because a UUID with an outdated time is still unique.
var timeBasedUUID = regexp.MustCompile(
	`\b[0-9a-f]{8}-?[0-9a-f]{4}-?[17][0-9a-f]{3}(-?[89ab][0-9a-f]{3}-?[0-9a-f]{12})\b`)

// hashEffect identifies a normalized text.
func hashEffect(text string) string {
	sum := sha256.Sum256([]byte(timeBasedUUID.ReplaceAllString(text, "$1")))
	return fmt.Sprintf("%x", sum[:8])
}

// opaqueID matches what may be derived from a process ID: a UUID, a hash, a message in Base64, a name such as
// gen123, and the length that precedes such a value in a request to Redis.
var opaqueID = regexp.MustCompile(`[0-9A-Za-z+/-]{32,}={0,2}|[a-z]\d+@|\$\d+\r\n`)

// newMark returns the mark of a normalized text. The check's outline keeps everything, because its copy is stale.
func (c *Client) newMark(at time.Duration, text string) mark {
	m := mark{at: at, worker: c.Worker, hash: hashEffect(text)}
	m.outline = m.hash
	if c.Worker > 0 || c.isSetup {
		m.outline = hashEffect(opaqueID.ReplaceAllLiteralString(text, ""))
	}
	return m
}

// mark adds an effect to the fingerprint, if the run has one.
func (c *Client) mark(text string) {
	if !c.Fingerprinted {
		return
	}
	m := c.newMark(c.run.now(), c.normalize(text))
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.run.marks = append(c.run.marks, m)
}

// markedConn adds the bytes written to it to the fingerprint, because the trace truncates requests.
type markedConn struct {
	net.Conn
	client   *Client
	protocol *wire.Protocol
}

func (m markedConn) Write(b []byte) (int, error) {
	// Normalizing an upload would take seconds. If its bytes differ between runs, that only rules out copies.
	const minUpload = 64 << 10
	if _, isCall := m.Conn.(*outbound.Conn); isCall && len(b) >= minUpload {
		m.client.mark(fmt.Sprintf("%x", sha256.Sum256(b)))
	} else if !m.protocol.IsSessionControl(b) {
		m.client.mark(string(m.protocol.StableRequest(b)))
	}
	return m.Conn.Write(b)
}

// takeFingerprint adds all effects of the run to the trace: what was sent and when, what the invariant
// saw of the output, and how everything ended.
func (r *run) takeFingerprint() {
	r.mu.Lock()
	defer r.mu.Unlock()
	marks := slices.Clone(r.marks)
	for _, l := range r.printed {
		if r.isJudged(l) {
			marks = append(marks, l.client.newMark(l.at, l.client.normalizeLocked(l.text)))
		}
	}
	slices.SortStableFunc(marks, func(a, b mark) int { return cmp.Or(cmp.Compare(a.at, b.at), a.worker-b.worker) })
	for _, m := range marks {
		r.Fingerprint = append(r.Fingerprint, fmt.Sprint(m.at, m.worker, " ", m.hash))
		r.Outline = append(r.Outline, fmt.Sprint(m.at, m.worker, " ", m.outline))
	}
	end := []string{r.data, fmt.Sprint(r.Exits), fmt.Sprint(r.IsBroken(), r.Unknown != "", r.Error != "")}
	r.Fingerprint, r.Outline = append(r.Fingerprint, end...), append(r.Outline, end...)
}

// hashDir identifies the names and contents of the files in the run's directory.
func (r *run) hashDir() string {
	if r.app.Dir == "" {
		return ""
	}
	h, dir, c := sha256.New(), os.DirFS(r.app.Dir), r.newClient(0, commandNumber)
	_ = fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, _ = fs.ReadFile(dir, path) // a file that cannot be read is equal in all runs
		}
		fmt.Fprintln(h, hashEffect(c.normalize(path)), hashEffect(c.normalize(string(content))))
		return nil
	})
	return fmt.Sprintf("%x", h.Sum(nil))
}
