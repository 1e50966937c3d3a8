//go:build small

package small

// Built reports whether this program was built with -tags small.
const Built = true
