package page

import "github.com/holdfast-io/holdfast/internal/view"

// Exported for the external tests. They are external because they need real runs, and the packages that
// execute runs import this one.
var (
	PageCSS = view.CSS() + pageCSS
	LogicJS = logicJS
	ViewJS  = viewJS
	Script  = script
)
