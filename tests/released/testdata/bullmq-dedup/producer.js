// Asks for a sync every 6 s, of which BullMQ must accept one in 20 s, and cleans old jobs up.
// With the argument "check", it fails if two accepted jobs are too close.
const { Queue, Worker } = require('bullmq')
const { setTimeout } = require('node:timers/promises')

const { hostname, port } = new URL(process.env.REDIS_URL ?? '')
const options = { connection: { host: hostname, port: Number(port) } }
const queue = new Queue('syncs', options)
const period = 20_000

async function produce () {
  const redis = await queue.client
  const record = (/** @type {{timestamp: number}} */ job) => redis.sadd('accepted', job.timestamp)
  const worker = new Worker('syncs', record, options)
  for (let attempts = 8; attempts > 0; attempts--) {
    await queue.add('sync', {}, { deduplication: { id: 'contacts', ttl: period } })
    await queue.clean(25_000, 0, 'completed')
    await setTimeout(6000)
  }
  await worker.close()
}

async function check () {
  const redis = await queue.client
  const times = (await redis.smembers('accepted')).sort().map(Number)
  for (let i = 1; i < times.length; i++) {
    if (times[i] - times[i - 1] < period * 0.75) {
      console.log(`two syncs were accepted within ${times[i] - times[i - 1]} ms`)
      process.exitCode = 1
    }
  }
}

const main = process.argv[2] === 'check' ? check : produce
main().finally(() => queue.close())
