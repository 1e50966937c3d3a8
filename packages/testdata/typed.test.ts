import Redis from 'ioredis'
import { testApp, testLock } from 'holdfast/node-test'
import type { Node } from 'holdfast'

interface Erased {
  so: 'that the compiled lines differ, déjà'
}

class Orders {
  name: string
  ttl: number
  redis: Redis
  constructor (name: string, ttl: number, nodes: Node[]) {
    this.name = name
    this.ttl = ttl
    this.redis = new Redis(nodes[0].url)
  }

  acquire () { return this.redis.set(this.name, crypto.randomUUID(), 'PX', this.ttl, 'NX') }
  release () { return this.redis.del(this.name) }
  close () { this.redis.disconnect() }
}

async function send (): Promise<Erased | void> {
  const redis = new Redis(process.env.REDIS_URL as string)
  if (await redis.set('report', crypto.randomUUID(), 'PX', 5000, 'NX')) {
    console.log('sent')
    await redis.del('report')
  }
  redis.disconnect()
}

testLock('orders', Orders, { scenarios: ['slow-work'] })
testApp('report', { worker: send, setup: () => {}, once: 'sent', workers: 2 })
