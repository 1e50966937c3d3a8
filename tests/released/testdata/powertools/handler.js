// One delivery of an event to an idempotent Lambda handler, whose timeout is 30 s.
const { makeIdempotent } = require('@aws-lambda-powertools/idempotency')
const { CachePersistenceLayer } = require('@aws-lambda-powertools/idempotency/cache')
const { createClient } = require('@redis/client')
const { setTimeout } = require('node:timers/promises')

/** @param {{parcel: number}} event */
async function ship (event) {
  await setTimeout(500)
  console.log(`shipped parcel ${event.parcel}`)
  return 'shipped'
}

async function deliver () {
  const client = createClient({ url: process.env.REDIS_URL })
  client.on('error', console.error)
  await client.connect()
  const end = Date.now() + 30_000
  const handler = makeIdempotent(ship, { persistenceStore: new CachePersistenceLayer({ client }) })
  await handler({ parcel: 12 }, { getRemainingTimeInMillis: () => end - Date.now() }).catch(console.error)
  client.destroy()
}

deliver()
