// A BullMQ worker that prints the results from the queue's stream of events. With an argument, it enqueues the jobs.
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, QueueEvents, Worker } = require('bullmq');
const Redis = require('ioredis');

const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });

async function enqueue() {
  const queue = new Queue('numbers', { connection });
  await queue.add('draw', {}, { priority: 1 });
  await queue.add('draw', {}, { delay: 1500 });
  await queue.close();
  connection.disconnect();
}

async function draw() {
  await sleep(1000);
  return connection.incr('number');
}

function work() {
  new Worker('numbers', draw, { connection }).on('error', console.error);
  if (process.env.HOLDFAST_WORKER === '1') {
    new QueueEvents('numbers', { connection }).on('completed', (event) => console.log(`drew ${event.returnvalue}`));
  }
}

if (process.argv[2]) {
  enqueue();
} else {
  work();
}
