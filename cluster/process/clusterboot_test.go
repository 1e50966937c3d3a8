package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/redisadmin"
	"github.com/holdfast-io/holdfast/internal/wait"
)

// TestClusterKeepsRolesThroughStallAtStart stops n1 for longer than an election takes, as a
// busy machine may. Scenarios rely on n1 being the primary of n4.
func TestClusterKeepsRolesThroughStallAtStart(t *testing.T) {
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	w := startCluster(t, func(c *Config) {
		dir := c.Dir
		wg.Go(func() {
			if err := stallOnceReplicated(t.Context(), filepath.Join(dir, "n1", logFile), 4*redisadmin.NodeTimeout); err != nil {
				t.Error(err)
			}
		})
	})
	wg.Wait()
	members, err := redisadmin.Members(t.Context(), w.admin().Conn("n1"))
	must(t, err)
	for _, m := range members {
		if m.Myself && !m.Primary {
			t.Error("n1 is no longer a primary")
		}
	}
}

// stallOnceReplicated stops the server that writes a log soon after it has a replica.
func stallOnceReplicated(ctx context.Context, log string, d time.Duration) error {
	synced := regexp.MustCompile(`(?m)^(\d+):M .*Synchronization with replica .* succeeded`)
	for {
		text, _ := os.ReadFile(log) // missing until the server starts
		if m := synced.FindSubmatch(text); m != nil {
			pid, _ := strconv.Atoi(string(m[1]))
			time.Sleep(time.Second) // the voters learn of the replica; the start takes two seconds
			if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
				return err
			}
			time.Sleep(d)
			return syscall.Kill(pid, syscall.SIGCONT)
		}
		if err := wait.For(ctx, 2*time.Millisecond); err != nil {
			return fmt.Errorf("the server never had a replica: %w", err)
		}
	}
}
