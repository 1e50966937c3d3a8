// Package simpostgres is the simulator's world for the topology postgres: holdfast's own PostgreSQL server, in virtual
// time and reproducibly. It needs Linux.
//
// Package sim simulates the clients and their links, and the packages database and realnet run the
// server, one session at a time. This package joins them, and adds the faults of the server.
// It also reports the statements of clients, and the committed changes of rows.
//
// A [Provider] creates an empty database once. Each run starts a server on a copy of it, and no server runs between two
// runs.
//
// During a stall, requests and timeouts wait, and afterwards the overdue timeouts fire first. After a kill the server
// recovers from its log: sessions, advisory locks and open transactions end, and a sequence skips up to 32 values. The
// database's temporary directory is removed just after holdfast has exited.
//
// Three verdicts of an advisory lock differ from those in real time. In the two crash-restart scenarios the recovery
// takes no time, so the rival comes before the holder has finished or noticed. In reset-during-acquire a proxy does not
// delay the handshake, which shifts the clients' turns.
package simpostgres
