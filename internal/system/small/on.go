//go:build small

package small

// Built says whether this program is a small one.
const Built = true
