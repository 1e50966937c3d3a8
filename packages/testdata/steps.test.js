const assert = require('node:assert')
const { test } = require('node:test')
const { testApp } = require('holdfast/node-test')

test('another', () => console.log('another test ran'))

testApp('passes', { worker: 'true', check: () => console.log(declaredLater) })
testApp('false', { worker: 'true', check: async () => false })
testApp('throws', { worker: 'true', check: async () => { throw new Error('broken') } })
testApp('unawaited', { worker: 'true', check: () => { setTimeout(() => Promise.reject(new Error('late')), 5) } })
testApp('hangs', { worker: 'true', check: () => new Promise(() => {}) })
testApp('twice', { worker: 'true', check: () => {} })
testApp('twice', { worker: 'true', check: () => false })
testApp('server', { worker: 'true', request: ['true', () => console.log('second request')] })
testApp('bare', { worker: 'true', check: () => assert(declaredLater.length <= 1) })
testApp('equal', { worker: 'true', check: () => assert.strictEqual(declaredLater.length, 1) })

const declaredLater = 'checked'
