//go:build !integration && !realtime && !long

package needs

const tagged, long = false, false
