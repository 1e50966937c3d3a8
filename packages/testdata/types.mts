import { checkApp, checkLock, Failure, lost, type Lock, type Node } from 'holdfast'
import { serve } from 'holdfast/adapter'
import { testApp } from 'holdfast/jest'
import { testLock as nodeTestLock } from 'holdfast/node-test'
import { testLock } from 'holdfast/vitest'

class Orders implements Lock<string> {
  constructor (readonly name: string, readonly ttl: number, readonly nodes: Node[]) {}
  async acquire () { return this.nodes[0].url }
  release (lease: string) { lost(lease) }
}

serve(Orders)
testLock('orders', Orders, { quorum: true })
testApp('stock', { worker: async () => {}, check: './check.sh' })
testApp('seats', { worker: 'npm start', request: ['./book.sh', async () => {}], redis: ['cache:6379'] })
checkLock('orders.yaml').catch(error => error instanceof Failure && error.result.reports)
// @ts-expect-error: no such severity
nodeTestLock('orders', Orders, { failOn: 'all' })
// @ts-expect-error: functions need testApp
checkApp({ worker: () => {} })
