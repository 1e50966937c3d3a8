package database

import (
	"context"
	"errors"
	"fmt"
)

// flushLog commits a record that changes no data, which writes all of the log before it.
const flushLog = "SET synchronous_commit = on; SELECT pg_logical_emit_message(true, '', '')"

var errOnlyPostgres = errors.New("only PostgreSQL can crash and recover")

// Crash ends a PostgreSQL server without a shutdown, and keeps its files.
//
// The log is written first. Otherwise the WAL writer, which runs in real time, would decide how far a sequence has
// advanced after the recovery, and whether an asynchronous commit survives.
func (s *Server) Crash(ctx context.Context) error {
	p, ok := s.engine.(*postgres)
	if !ok {
		return errOnlyPostgres
	}
	defer s.Stop()
	if err := p.exec(ctx, flushLog); err != nil {
		return fmt.Errorf("write the log of %s before its crash: %w", s.Title(), err)
	}
	return nil
}

// Recover starts a server that has crashed, and returns when it has replayed its log. The IDs of sessions go on
// counting, because their random numbers would repeat otherwise.
func (s *Server) Recover(ctx context.Context) error {
	p, ok := s.engine.(*postgres)
	if !ok {
		return errOnlyPostgres
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	clear(s.shared.sessions[:])
	if err := s.start(ctx, p.arguments(), postgresEnvironment, p.isReady); err != nil {
		s.Stop()
		return fmt.Errorf("restart %s: %w", s.Title(), err)
	}
	return nil
}
