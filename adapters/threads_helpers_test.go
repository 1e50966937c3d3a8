//go:build integration || long

package adapters_test

const (
	sharedRedisPy   = "python/redis-py-shared.yaml"
	redissonThreads = "java/redisson-threads.yaml"
	nodeTasks       = "testdata/tasks.yaml"
)
