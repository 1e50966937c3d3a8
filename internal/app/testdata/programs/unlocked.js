// Two workers update a counter under a lock for which they wait only once.
const { randomUUID } = require('node:crypto')
const Redis = require('ioredis')

async function main () {
  const redis = new Redis(String(process.env.REDIS_URL))
  for (let attempt = 0; attempt < 2; attempt++) {
    if (await redis.set('lock', randomUUID(), 'PX', 5000, 'NX')) break
  }
  await redis.multi().set('a', `${await redis.get('a')}${process.env.HOLDFAST_WORKER}`).del('lock').exec()
  redis.disconnect()
}

main()
