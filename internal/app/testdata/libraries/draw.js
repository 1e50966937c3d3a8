// Draws the next number under a lock, with the library that the first argument names. With
// "broken", it releases the lock before it writes.
'use strict'
const { randomUUID } = require('node:crypto')
const { setTimeout: sleep } = require('node:timers/promises')
const { promisify } = require('node:util')

const url = process.env.REDIS_URL
const token = randomUUID()
const RELEASE = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0'

function ioredis () {
  const Redis = require('ioredis')
  const client = new Redis(url)
  return {
    tryLock: () => client.set('lock', token, 'PX', 10000, 'NX'),
    unlock: () => client.eval(RELEASE, 1, 'lock', token),
    read: () => client.get('next'),
    write: n => client.set('next', n), // the write of ioredis
    close: () => client.quit()
  }
}

async function nodeRedis () {
  const client = require('redis').createClient({ url })
  let send = promisify((words, done) => client.sendCommand(words[0], words.slice(1), done)) // up to version 3
  if (client.connect) {
    await client.connect()
    send = words => client.sendCommand(words)
  }
  const write = n => client.connect ? client.set('next', n) : promisify(client.set).call(client, 'next', n) // the write of node-redis
  return {
    tryLock: () => send(['SET', 'lock', token, 'PX', '10000', 'NX']),
    unlock: () => send(['EVAL', RELEASE, '1', 'lock', token]),
    read: () => send(['GET', 'next']),
    write,
    close: () => client.quit()
  }
}

async function main () {
  const broken = process.argv.includes('broken')
  const store = await { ioredis, 'node-redis': nodeRedis }[process.argv[2]]()
  while (!await store.tryLock()) await sleep(100)
  const n = Number(await store.read())
  if (broken) await store.unlock()
  await sleep(1000)
  await store.write(String(n + 1))
  console.log('drew', n)
  if (!broken) await store.unlock()
  await store.close()
}

main()
