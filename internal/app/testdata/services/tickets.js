// Draws a ticket under a lock. It connects before it listens, and on a fixed port.
const express = require('express')
const Redis = require('ioredis')

const redis = new Redis(process.env.REDIS_URL)
const app = express()
app.post('/', async (_, res) => {
  if (!(await redis.set('lock', Math.random(), 'PX', 5000, 'NX'))) return res.sendStatus(423)
  res.send(`ticket ${await redis.incr('n')}`)
  await redis.del('lock')
})
app.listen(3000)
