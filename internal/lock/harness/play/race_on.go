//go:build race

package play

// HasRaceDetector reports whether the program was built with -race.
const HasRaceDetector = true
