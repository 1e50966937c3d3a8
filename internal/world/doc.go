// Package world holds the servers that locks and applications run against: simulated ones, processes, containers and
// databases. Package virtual gives other programs virtual time.
//
// It may import internal/system, and all that internal/system may import.
package world
