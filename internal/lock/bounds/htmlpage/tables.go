package htmlpage

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// row is a row of a table. It has a cell for each harm.
type row struct {
	Name, Yours string
	Cells       []cell
}

type cell struct{ Text, Note, Class string }

// Verdicts returns the first row of the table of limits.
func (p *Page) Verdicts() []cell {
	var cells []cell
	for _, a := range p.Result.Answers {
		cells = append(cells, verdictCell(a))
	}
	return cells
}

func verdictCell(a bounds.Answer) cell {
	return cell{Text: a.Cell(), Note: a.Reason, Class: styleOf[a.Verdict].class}
}

// HasLimits reports whether any limit was searched.
func (p *Page) HasLimits() bool {
	return slices.ContainsFunc(p.Result.Answers, func(a bounds.Answer) bool { return len(a.Limits) > 0 })
}

// ShowsLimits reports whether the table of limits says more than that no single change helps.
func (p *Page) ShowsLimits() bool {
	remedies := p.Result.Remedies
	return len(remedies) == 0 || len(remedies[0].Changes) == 1
}

// Limits returns a row for each bound.
func (p *Page) Limits() []row {
	var rows []row
	for _, d := range p.Result.Bounds.Dimensions() {
		r := row{Name: d.Label(), Yours: d.Format(p.Result.Bounds.Get(d))}
		for _, a := range p.Result.Answers {
			r.Cells = append(r.Cells, limitCell(a, d))
		}
		rows = append(rows, r)
	}
	return rows
}

func limitCell(a bounds.Answer, d bounds.Dimension) cell {
	switch limit, isSearched := a.Limit(d); {
	case !isSearched:
		return cell{}
	case limit.Status == bounds.LimitFound:
		return cell{Text: limit.Phrase()}
	case limit.Status == bounds.LimitUnknown:
		return cell{Text: "unknown", Note: limit.Reason, Class: "unknown"}
	case a.Verdict == bounds.Unsafe && !d.IsMinimum():
		return cell{Text: "no help alone", Class: "none"}
	case a.Verdict == bounds.Unsafe:
		return cell{Text: "no help alone", Note: "tried to " + d.Format(limit.Value), Class: "none"}
	default:
		return cell{Text: "no limit found", Note: "tried to " + d.Format(limit.Value), Class: "none"}
	}
}
