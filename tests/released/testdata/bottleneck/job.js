// A job that sends three invoices through a limiter which all workers share. It logs a failure and goes on.
const Bottleneck = require('bottleneck')
const { setTimeout } = require('node:timers/promises')

const limiter = new Bottleneck({
  id: 'invoices', maxConcurrent: 1, datastore: 'redis', clientOptions: { url: process.env.REDIS_URL }
})
limiter.on('error', console.error)

/** @param {number} invoice */
async function send (invoice) {
  await setTimeout(500)
  console.log(`sent invoice ${process.env.HOLDFAST_WORKER}-${invoice}`)
}

async function main () {
  for (const invoice of [1, 2, 3]) {
    await limiter.schedule({ expiration: 10_000 }, send, invoice).catch(console.error)
    await setTimeout(1000)
  }
  await limiter.disconnect()
}

main()
