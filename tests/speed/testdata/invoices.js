// A BullMQ worker that sends invoices. A job may run twice, which only the fixed version allows for.
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
const mode = process.argv[2];

async function enqueue() {
  const queue = new Queue('invoices', { connection });
  await queue.add('send', {});
  await queue.close();
  connection.disconnect();
}

async function send(job) {
  await sleep(1000);
  const isFirst = await connection.sadd('sent', job.id);
  if (isFirst || mode === 'broken') {
    console.log(`sent invoice ${job.id}`);
  }
}

if (mode === 'enqueue') {
  enqueue();
} else {
  new Worker('invoices', send, { connection, lockDuration: 5000, stalledInterval: 5000 }).on('error', console.error);
}
