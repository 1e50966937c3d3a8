// Names its own line in each request. A request that is "certain" must be located.
import Redis from 'ioredis'

interface Erased {
  so: 'that the compiled lines differ'
}

async function main (url: string): Promise<Erased | void> {
  const a = new Redis(url)
  await a.get('certain:lines.ts:10')
  const [b, c] = [new Redis(url), new Redis(url)]
  await Promise.all([
    b.get('ambiguous:lines.ts:13'),
    c.get('ambiguous:lines.ts:14')
  ])
  await a.get('certain:lines.ts:16')
  await Promise.all([
    a.get('certain:lines.ts:18'),
    a.get('certain:lines.ts:19')
  ])
  for (const client of [a, b, c]) client.disconnect()
}

if (process.env.REDIS_URL) main(process.env.REDIS_URL)
