//go:build integration

package textcase

import (
	"strings"
	"testing"
	"time"
)

func TestRowsAreWrittenAsTheyAreRead(t *testing.T) {
	rows := []string{
		"=> insert jobs(7) owner=v1 until=@30.000s", "=> update leases(k1) n=1>2 owner=v1>NULL",
		"=> delete log() n=3", "=> truncate jobs",
	}
	run, err := new(Program).ReadRun("0.001 w1 sql SELECT work() -> t  " + strings.Join(rows, "  "))
	if err != nil {
		t.Fatal(err)
	}
	if text := writeRun(run, nil, nil, time.Millisecond); !strings.Contains(text, strings.Join(rows, "  ")) {
		t.Errorf("got\n%s", text)
	}
}
