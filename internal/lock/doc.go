// Package lock holds the tester of locks. Package harness executes one run, package runs checks and saves it, and the
// searches, such as gate, explore and bounds, choose the runs.
//
// It may import internal/engine, and all that internal/engine may import. It does not import internal/app, which stands
// beside it.
package lock
