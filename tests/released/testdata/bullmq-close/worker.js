// A BullMQ worker that finishes its job after SIGTERM. With the argument "setup", it adds the jobs.
const { Queue, Worker } = require('bullmq')
const { setTimeout } = require('node:timers/promises')

const { hostname, port } = new URL(process.env.REDIS_URL ?? '')
const options = { connection: { host: hostname, port: Number(port) } }

/** @param {{name: string}} job */
async function backUp (job) {
  await setTimeout(80_000)
  console.log(`backed up ${job.name}`)
}

if (process.argv[2] === 'setup') {
  const queue = new Queue('backups', options)
  queue.addBulk([{ name: 'users', data: {} }, { name: 'orders', data: {} }]).then(() => queue.close())
} else {
  const worker = new Worker('backups', backUp, options)
  worker.on('error', console.error)
  process.once('SIGTERM', () => worker.close())
}
