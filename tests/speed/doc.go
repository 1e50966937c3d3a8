// Package speed measures what holdfast costs. BenchmarkCosts, which make costs runs, writes the table in
// docs/accuracy.md. To add a row, add it to the groups in rows_test.go.
//
// CPU time includes every process, also the originals that time(1) misses because nobody waits for them. Memory is the
// peak of all processes together, with shared pages counted once.
package speed
