// Package simpostgres is the simulator's world for the topology postgres: holdfast's own PostgreSQL server, in virtual
// time and reproducibly. It needs Linux.
//
// Package sim simulates the clients and their links, and the application tester's packages database and backend run the
// server, one session at a time. This package joins them, and adds the faults of the server.
//
// A [Provider] creates an empty database once. Each run starts a server on a copy of it, and no server runs between two
// runs.
package simpostgres
