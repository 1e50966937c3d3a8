// Package usage measures the CPU time and memory of a tree of processes, on Linux. Unlike time(1),
// it includes processes that nobody waits for, such as the originals from which runs are copied.
package usage
