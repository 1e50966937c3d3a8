package adapter

import (
	"strings"
	"testing"
	"time"
)

// The end of a process in real time is reported with its reason.
func TestProcesses(t *testing.T) {
	for script, word := range map[string]string{
		"echo 1 ok; echo oh dear >&2; exit 3": "(exit status 3); its standard error:\noh dear",
		"exec >&-; read x":                    "closed its standard output",
		"sleep 3 & exit 4":                    "exit status 4",
		"exec yes":                            "too much output: more than",
		"head -c 100000 /dev/zero; sleep 60":  "a line has more than",
	} {
		lines, over := make(chan string, 1), make(chan error, 1)
		heard := func(line string) {
			select {
			case lines <- line:
			default:
			}
		}
		p, err := startProcess(&File{Command: command{"sh", "-c", script}}, nil, heard, func(err error) { over <- err })
		if err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-over:
			if !strings.Contains(err.Error(), word) {
				t.Errorf("%s: %v, want it to contain %q", script, err, word)
			}
		case <-time.After(time.Minute):
			t.Errorf("%s: its exit was not reported", script)
		}
		p.Close()
	}
}
