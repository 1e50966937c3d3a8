const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { Mutex } = require("redis-semaphore");

const redis = new Redis(process.env.REDIS_URL);

async function archive(host) {
  const mutex = new Mutex(redis, "archiver", {
    acquireTimeout: 60000,
    retryInterval: 500,
    onLockLost: (error) => console.warn(error.message),
  });
  await mutex.acquire();
  try {
    const number = (await redis.hlen("archives")) + 1;
    await sleep(2000); // compress the logs
    await redis.hset("archives", `${host}-${number}.tar`, number);
  } finally {
    await mutex.release();
  }
}

archive(`host-${process.env.HOLDFAST_WORKER}`).finally(() => redis.disconnect());
