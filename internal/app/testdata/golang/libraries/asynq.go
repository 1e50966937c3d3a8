package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/hibiken/asynq"
)

// sendMails enqueues the same task in each replica, and serves the queue. If it is broken, it relies on
// asynq.Unique, which lasts only until the task is done.
func sendMails() {
	server := asynq.RedisClientOpt{Addr: redisAddress}
	task := asynq.NewTask("mail", []byte("7"), asynq.Unique(time.Minute))
	if _, err := asynq.NewClient(server).Enqueue(task); err != nil { // the task is unique again
		log.Print(err)
	}
	mail := func(ctx context.Context, task *asynq.Task) error {
		time.Sleep(300 * time.Millisecond)
		if !isBroken() {
			if added, err := db.SAdd(ctx, "mailed", task.Payload()).Result(); added == 0 {
				return err
			}
		}
		fmt.Printf("mailed %s\n", task.Payload())
		return nil
	}
	check(asynq.NewServer(server, asynq.Config{Concurrency: 2}).Run(asynq.HandlerFunc(mail)))
}
