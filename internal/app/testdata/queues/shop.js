// An Express server queues a receipt for each payment, and BullMQ workers send it. The first argument is "web",
// "broken" or "fixed". The broken worker does not look again after it has got the lock.
const { Queue, Worker } = require('bullmq')
const Redis = require('ioredis')

const role = process.argv[2]
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null })
const release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end"

async function sendReceipt(job) {
  if (await connection.get('sent')) return
  const token = crypto.randomUUID()
  if (!(await connection.set('lock', token, 'PX', 20000, 'NX'))) return
  if (role === 'broken' || !(await connection.get('sent'))) {
    await connection.set('sent', 1)
    console.log('did job', job.data.order)
  }
  await connection.eval(release, 1, 'lock', token)
}

if (role === 'web') {
  const queue = new Queue('receipts', { connection })
  require('express')().post('/', async (_, response) => {
    await queue.add('receipt', { order: 7 })
    response.send('paid')
  }).listen(process.env.PORT)
} else {
  new Worker('receipts', sendReceipt, { connection })
}
