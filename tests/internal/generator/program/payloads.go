package program

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"time"
)

// payloads has the values of the dimension "payload", which is the text of an entry or a call.
var payloads = map[string]func(*thread) string{
	None:   func(*thread) string { return "done" },
	"form": func(t *thread) string { return "order=7&reference=" + t.newReference(base64.RawURLEncoding) },
	"prose": func(t *thread) string {
		now := t.Now().UTC().Format(time.RFC1123)
		return fmt.Sprintf("Order 7 was booked by worker %d on %s as %s", t.Worker, now, t.newReference(base64.StdEncoding))
	},
	// The balances are then documents too, where their store allows that.
	"document": func(t *thread) string {
		const format = `{"order":7,"at":%q,"lines":[{"id":"li_%s","cents":500}]}`
		return fmt.Sprintf(format, t.Now().UTC().Format(time.RFC3339Nano), t.newReference(base64.RawURLEncoding))
	},
}

func (t *thread) newReference(encoding *base64.Encoding) string {
	return encoding.EncodeToString(binary.BigEndian.AppendUint64(nil, t.Random()))
}
