package main

import (
	"context"
	"fmt"
	"os/signal"
	"syscall"
	"time"

	"github.com/go-co-op/gocron/v2"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
)

type locker struct{ locks *redsync.Redsync }

func (l locker) Lock(ctx context.Context, job string) (gocron.Lock, error) {
	mutex := l.locks.NewMutex("lock:" + job)
	return lock{mutex}, mutex.TryLockContext(ctx) // the lock is free again
}

type lock struct{ mutex *redsync.Mutex }

func (l lock) Unlock(ctx context.Context) error {
	_, err := l.mutex.UnlockContext(ctx)
	return err
}

// scheduleReports sends a report every ten seconds. If it is broken, only the lock keeps a late replica from
// sending the same one.
func scheduleReports() {
	report := func() {
		period := time.Now().Unix() / 10
		time.Sleep(500 * time.Millisecond)
		if isBroken() || db.SAdd(ctx, "reports", period).Val() == 1 {
			fmt.Println("sent report", period)
		}
	}
	scheduler := must(gocron.NewScheduler(gocron.WithDistributedLocker(locker{redsync.New(goredis.NewPool(db))})))
	must(scheduler.NewJob(gocron.CronJob("*/10 * * * * *", true), gocron.NewTask(report), gocron.WithName("report")))
	scheduler.Start()
	stopped, _ := signal.NotifyContext(ctx, syscall.SIGTERM)
	<-stopped.Done()
	check(scheduler.Shutdown())
}
