// An asynq server whose task takes 40 seconds, unless its context ends. With the argument "setup", it enqueues one.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/hibiken/asynq"
)

func compress(ctx context.Context, _ *asynq.Task) error {
	began := time.Now()
	select {
	case <-time.After(40 * time.Second):
		fmt.Println("compressed", began.UnixMilli(), time.Now().UnixMilli())
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func run() error {
	redis, err := asynq.ParseRedisURI(os.Getenv("REDIS_URL"))
	if err != nil {
		return err
	}
	if len(os.Args) > 1 {
		_, err := asynq.NewClient(redis).Enqueue(asynq.NewTask("compress", nil))
		return err
	}
	return asynq.NewServer(redis, asynq.Config{Concurrency: 2}).Run(asynq.HandlerFunc(compress))
}

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
