//go:build long

package needs

const tagged, long = true, true
