// Package speed compares whole searches with those of an earlier commit. CPU time includes every process, also
// the originals that time(1) misses because nobody waits for them. Memory is the peak of all processes together, with
// shared pages counted once.
package speed
