// Names its own line in each request, like lines.ts, after as many promises as a large program's startup has.
'use strict'
const Redis = require('ioredis').default
const { createClient } = require('redis')

let stacks = 0
let prepare = Error.prepareStackTrace
Object.defineProperty(Error, 'prepareStackTrace', {
  enumerable: true,
  get: () => prepare,
  set (next) {
    stacks += next === prepare || next === undefined ? 0 : 1
    prepare = next
  }
})

async function load () {
  for (let i = 0; i < 25000; i++) await null
}

/** @param {string} url */
async function main (url) {
  await load()
  const a = new Redis(url)
  await a.get('certain:promises.js:25')
  await load()
  await a.get('certain:promises.js:27')
  const b = await createClient({ url }).connect()
  await load()
  await b.get('certain:promises.js:30')
  const c = new Redis(url)
  await load()
  await c.get('ambiguous:promises.js:33')
  a.disconnect()
  b.destroy()
  c.disconnect()
  if (stacks > 20000) throw new Error(`${stacks} stacks were taken`)
}

main(process.env.REDIS_URL ?? '')
