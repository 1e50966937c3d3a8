// The lock of node-redlock, for holdfast. holdfast_adapter.js says what each method owes.
'use strict'
const Redis = require('ioredis')
const Redlock = require('redlock')
const { serve } = require('./holdfast_adapter.js')

serve(class {
  constructor (name, ttl, nodes) {
    this.name = name
    this.ttl = ttl
    this.clients = nodes.map(node => new Redis(node).on('error', () => {})) // ioredis connects again by itself
    this.redlock = new Redlock(this.clients).on('clientError', () => { this.unanswered = true })
  }

  acquire (patience) {
    const retryCount = Math.max(1, Math.floor(patience / this.redlock.retryDelay)) // 0 would mean the default
    return this.redlock.lockWithOptions(this.name, this.ttl, { retryCount })
  }

  extend (lease, ttl) {
    this.unanswered = false
    return lease.extend(ttl)
  }

  release (lease) {
    this.unanswered = false
    return lease.unlock()
  }

  remaining (lease) {
    return lease.expiration - Date.now()
  }

  // A LockError says that too few nodes agreed, which may be for want of their answers.
  refuses (error, verb) {
    return error.name === 'LockError' && (verb === 'acquire' || !this.unanswered)
  }

  close () {
    this.clients.forEach(client => client.disconnect())
  }
})
