// A River client with three uploads to scan. The first scan of each ignores its context, so the rescuer takes the
// longer ones for stuck. With the argument "migrate", it creates the tables and the jobs.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type upload struct{ ScanTime time.Duration }

func (upload) Kind() string { return "upload" }

func scan(_ context.Context, job *river.Job[upload]) error {
	fmt.Println("scanning", job.ID)
	if job.Attempt == 1 {
		time.Sleep(job.Args.ScanTime)
	}
	return nil
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx, workers := context.Background(), river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(scan))
	driver := riverpgxv5.New(must(pgxpool.New(ctx, os.Getenv("DATABASE_URL"))))
	client := must(river.NewClient(driver, &river.Config{
		Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 5}},
		JobTimeout: 20 * time.Second, RescueStuckJobsAfter: 30 * time.Second,
	}))
	if len(os.Args) > 1 {
		must(must(rivermigrate.New(driver, nil)).Migrate(ctx, rivermigrate.DirectionUp, nil))
		for _, scanTime := range []time.Duration{10 * time.Second, 35 * time.Second, 65 * time.Second} {
			must(client.Insert(ctx, upload{scanTime}, nil))
		}
		return
	}
	completions, _ := client.Subscribe(river.EventKindJobCompleted)
	if err := client.Start(ctx); err != nil {
		log.Fatal(err)
	}
	for completion := range completions {
		fmt.Println("completed", completion.Job.ID)
	}
}
