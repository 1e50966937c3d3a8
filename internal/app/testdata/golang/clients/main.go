// Clients uses the usual libraries of Go services. Its first argument names what it does.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
	"golang.org/x/sync/singleflight"
)

var (
	ctx   = context.Background()
	db    = redis.NewClient(&redis.Options{Addr: "localhost:6379"})
	locks = redsync.New(goredis.NewPool(db))
)

func main() {
	map[string]func(){
		"lines": lines, "query": query, "setup": setup, "serve": serve, "request": request, "check": checkStock,
		"listen": listen, "sentinel": drawWithSentinel, "cluster": drawWithCluster, "redlock": drawWithRedlock,
		"mysql": drawWithMySQL, "reset-mysql": resetMySQL, "check-mysql": checkMySQL, "queue": queueJobs,
	}[os.Args[1]]()
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// here returns the line of its caller, and the name of the goroutine that the request counts for.
func here(goroutine string) string {
	_, file, line, _ := runtime.Caller(1)
	return fmt.Sprintf("%s@%s:%d", goroutine, filepath.Base(file), line)
}

// lines names in each request where it is made.
func lines() {
	db.Get(ctx, here("main"))
	check(locks.NewMutex(here("main")).Lock()) // redsync sends from a goroutine of its own
	done := make(chan bool)
	for _, name := range []string{"first", "second"} {
		go func() {
			db.Get(ctx, here(name))
			must(http.Get(os.ExpandEnv("$WEB/") + here(name))) // net/http writes from that of a connection
			done <- true
		}()
	}
	<-done
	<-done
	var flights singleflight.Group
	<-flights.DoChan("", func() (any, error) { return nil, db.Get(ctx, here("flight")).Err() })
	must(pgx.Connect(ctx, os.ExpandEnv("$POSTGRES"))).Exec(ctx, `SELECT 1 AS "`+here("main")+`"`)
	os.WriteFile(filepath.Join(os.Getenv("HOLDFAST_DIR"), here("main")), nil, 0o600)
}

func query() {
	var n int
	check(must(pgx.Connect(ctx, os.ExpandEnv("$POSTGRES"))).QueryRow(ctx, "SELECT 6 * 7").Scan(&n))
	fmt.Println(n)
}

func listen() {
	conn := must(pgx.Connect(ctx, os.ExpandEnv("$POSTGRES")))
	must(conn.Exec(ctx, "DO $$BEGIN LISTEN changes; NOTIFY changes; END$$"))
	must(conn.Exec(ctx, "SELECT 1"))
}

func setup() { check(db.Set(ctx, "stock", 1, 0).Err()) }

// serve reads the stock before it has the lock.
func serve() {
	check(http.ListenAndServe(":"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		stock := must(db.Get(ctx, "stock").Int())
		lock := locks.NewMutex("lock", redsync.WithExpiry(5*time.Second))
		check(lock.Lock())
		defer lock.Unlock()
		if stock > 0 {
			db.Decr(ctx, "stock")
		}
		fmt.Fprintln(w, "saw", stock, "in", time.Now().UTC().Format(time.DateOnly))
	})))
}

// queueJobs queues a job for the first request, and again every 30 seconds until it is done.
func queueJobs() {
	go func() {
		for range time.Tick(30 * time.Second) {
			if db.Exists(ctx, "paid").Val() == 1 && db.Exists(ctx, "done").Val() == 0 {
				db.RPush(ctx, "jobs", 7)
			}
		}
	}()
	check(http.ListenAndServe(":"+os.Getenv("PORT"), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if db.SAdd(ctx, "paid", 7).Val() == 1 {
			db.RPush(ctx, "jobs", 7)
		}
	})))
}

func request() {
	must(io.Copy(os.Stdout, must(http.Post("http://"+net.JoinHostPort("localhost", os.Getenv("PORT")), "", nil)).Body))
}

func checkStock() {
	if stock := must(db.Get(ctx, "stock").Int()); stock < 0 {
		fmt.Println("the stock is", stock, "on", time.Now().UTC().Format(time.DateOnly))
		os.Exit(1)
	}
}
