// Command pgx draws a ticket. With an argument, it creates the schema instead.
package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const schema = `CREATE TABLE counter (id serial PRIMARY KEY, n int, created timestamptz DEFAULT now());
	INSERT INTO counter (n) VALUES (0)`

func main() {
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	pool, err := pgxpool.New(ctx, "") // the PG environment variables have the settings
	if err != nil {
		return err
	}
	defer pool.Close()
	if len(os.Args) > 1 {
		_, err := pool.Exec(ctx, schema)
		return err
	}
	query, n := "SELECT n FROM counter WHERE id = 1", 0
	if slices.Contains(os.Environ(), "FIXED=1") {
		query += " FOR UPDATE"
	}
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, query).Scan(&n); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "UPDATE counter SET n = $1 WHERE id = 1", n+1)
		return err
	})
	if err == nil {
		fmt.Println("ticket", n+1)
	}
	return err
}
