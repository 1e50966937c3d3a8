// Package realnet connects a simulation to real servers: those that the user has named, and holdfast's own database.
// It needs Linux.
//
// Virtual time does not advance while a server works: whoever sends a request stays in system calls
// until the reply is complete, or until the request waits for a lock that another connection of
// the run holds. So the order of all exchanges is the simulator's, and a seed reproduces it.
package realnet
