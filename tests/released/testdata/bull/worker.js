// A Bull worker that removes each job when it is complete. With the argument "setup", it adds the jobs.
const Bull = require('bull')
const { setTimeout } = require('node:timers/promises')

const { hostname, port } = new URL(process.env.REDIS_URL ?? '')
const refunds = Bull('refunds', Number(port), hostname)
refunds.on('error', console.error)

/** @param {{data: {order: number}}} job */
async function refund (job) {
  await setTimeout(200)
  console.log(`refunded order ${job.data.order}`)
}

if (process.argv[2] === 'setup') {
  Promise.all([1, 2, 3, 4].map(order => refunds.add({ order }))).then(() => refunds.close())
} else {
  refunds.on('completed', (/** @type {{remove: () => void}} */ job) => job.remove())
  refunds.process(refund)
}
