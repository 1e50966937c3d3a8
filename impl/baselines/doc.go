// Package baselines has no code. It holds the tests that the locks in its subdirectories share.
package baselines
