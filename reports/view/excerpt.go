package view

import "strings"

// Excerpt is some lines of a source file, in order.
type Excerpt struct {
	File  string       `json:"file"`
	Lines []SourceLine `json:"lines"`
}

// SourceLine is a line of an [Excerpt]. Its mark is [Culprit], [Conflict] or empty.
type SourceLine struct {
	Number int    `json:"number"`
	Text   string `json:"text"`
	Mark   Mark   `json:"mark,omitempty"`
}

// Note returns what the line's mark means, or "".
func (l SourceLine) Note() string {
	for _, k := range legend {
		if k.Class == string(l.Mark) {
			return k.Text
		}
	}
	return ""
}

// Blocks returns the runs of consecutive lines, without the indentation that all lines share.
func (e Excerpt) Blocks() (blocks [][]SourceLine) {
	shared := -1
	for _, line := range e.Lines {
		indentation := len(line.Text) - len(strings.TrimLeft(line.Text, " "))
		if line.Text != "" && (shared < 0 || indentation < shared) {
			shared = indentation
		}
	}
	for i, line := range e.Lines {
		if i == 0 || line.Number != e.Lines[i-1].Number+1 {
			blocks = append(blocks, nil)
		}
		if line.Text != "" {
			line.Text = line.Text[shared:]
		}
		blocks[len(blocks)-1] = append(blocks[len(blocks)-1], line)
	}
	return blocks
}
