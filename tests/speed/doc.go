// Package speed compares whole searches with those of an earlier commit. docs/explanation/speed.md
// has the method and the figures.
package speed
