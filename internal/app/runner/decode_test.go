package runner

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestAccessLogsAreRecognized(t *testing.T) {
	for line, want := range map[string]bool{
		`127.0.0.1 - - [01/Jan/2026 00:00:01] "POST /seats/7 HTTP/1.1" 200 -`:      true,
		`INFO:     127.0.0.1:40000 - "POST /seats/7 HTTP/1.1" 200 OK`:              true,
		`00:00:05 "POST http://localhost:8765/seats/7 HTTP/1.1" from 127.0.0.1`:    true,
		`POST /seats/7 200 3.120 ms - 8`:                                           true,
		`[GIN] 2026/01/01 - 00:00:01 | 200 | 1.2ms | 127.0.0.1 | POST  "/seats/7"`: true,
		`POST /seats/7 has booked the seat`:                                        false,
	} {
		if got := lineOutcome(line)&trace.AccessLog != 0; got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}
