// Package internal holds the two testers and what they run on. A directory imports only those below it in this list,
// and the directories adapters, reports, scenarios, checker, nemesis, impl and core.
//
//	frontend   go test, the packages of other languages, serve, inspect and the playground
//	lock, app  the testers of locks and of applications; neither imports the other
//	engine     runs jobs in worker processes
//	archive    saves runs, baselines and plans
//	world      simulated and real servers, and virtual time for other programs
//	system     child processes and goroutines
//
// The directory testkit supports tests, and may import any of them. tests/repo/architecture_test.go enforces the order.
package internal
