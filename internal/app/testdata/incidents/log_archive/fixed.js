const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { Mutex } = require("redis-semaphore");

const SAVE_IF_OWNER = `
  if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end
  redis.call("hset", KEYS[2], ARGV[2], ARGV[3])
  return 1`;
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
    const file = `${host}-${number}.tar`;
    const saved = await redis.eval(SAVE_IF_OWNER, 2, "mutex:archiver", "archives", mutex.identifier, file, number);
    if (!saved) console.warn("the mutex was lost: leaving the logs for the next run");
  } finally {
    await mutex.release();
  }
}

archive(`host-${process.env.HOLDFAST_WORKER}`).finally(() => redis.disconnect());
