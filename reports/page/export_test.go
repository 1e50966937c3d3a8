package page

// Exported for the external tests. They are external because they need real runs, and the packages that
// execute runs import this one.
var (
	PageCSS = styleCSS
	LogicJS = logicJS
	ViewJS  = viewJS
	Script  = script
)
