package ladder

import _ "embed"

// Palette is the style sheet that defines the light and dark colors of all pages as custom properties.
//
//go:embed palette.css
var Palette string
