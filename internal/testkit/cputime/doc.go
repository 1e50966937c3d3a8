// Package cputime measures processor time for benchmarks, on Linux.
package cputime
