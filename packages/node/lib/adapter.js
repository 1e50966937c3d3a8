// Implements holdfast's adapter protocol for a lock; types.d.ts documents the lock's methods.
// https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md describes the protocol.
'use strict'
const readline = require('node:readline')

/** @import { Lock, LockClass, Node } from './types.js' */

/** @type {Map<string, unknown>} */
const leases = new Map()

/**
 * Ends the callback of each hold that is in progress, by the name of its lease.
 * @type {Map<string, () => Promise<unknown>>}
 */
const exits = new Map()

/**
 * The pending calls, by their numbers.
 * @type {Map<string, AbortController>}
 */
const calls = new Map()

/** @param {LockClass} Lock */
function serve (Lock) {
  /** @type {Lock} */
  let lock
  /** @param {string[]} words */
  async function handle ([number, verb, ...args]) {
    if (number === '#stacks') return require('./stacks.js').reportSends(write)
    if (verb === 'cancel') return calls.get(args[0])?.abort()
    if (verb === 'on') {
      handle([number, ...args.slice(1)]) // not awaited, so that calls overlap
      return
    }
    const call = new AbortController()
    calls.set(number, call)
    try {
      if (verb === 'hello') return reply(number, 'ok protocol=1')
      if (verb !== 'open') return reply(number, await answer(lock, verb, args, call.signal))
      leases.clear()
      exits.clear()
      lock = new Lock(args[0], Number(args[1]), args.slice(2).map(parseNode))
      write('#stacks push')
      reply(number, 'ok')
    } catch (error) {
      if (isBug(error)) {
        console.error(error)
        process.exit(1)
      }
      reply(number, `${lock?.refuses?.(error, verb) ? 'no' : 'unknown'} ${error}`)
    } finally {
      calls.delete(number)
    }
  }
  let previous = Promise.resolve()
  readline.createInterface({ input: process.stdin })
    .on('line', line => { previous = previous.then(() => handle(line.split(' '))) })
    .on('close', () => previous.then(() => process.exit()))
}

/** @param {unknown} lease */
function lost (lease) {
  for (const [name, known] of leases) {
    if (known === lease) reply(0, `lost ${name}`)
  }
}

/**
 * @param {Lock} lock
 * @param {string} verb
 * @param {string[]} args
 * @param {AbortSignal} signal
 */
async function answer (lock, verb, args, signal) {
  const asked = performance.now()
  /** @param {unknown} lease */
  const valid = async lease =>
    lock.remaining ? ` valid=${Math.max(0, Math.floor(performance.now() - asked + await lock.remaining(lease)))}` : ''
  switch (verb) {
    case 'acquire':
    case 'acquire-read': {
      const acquire = verb === 'acquire' ? lock.acquire : lock.acquireRead
      if (!acquire && !(verb === 'acquire' && lock.hold)) break
      const timeout = Number(args[0])
      const { lease, exit, onReturn } = acquire ? { lease: await acquire.call(lock, timeout, signal) } : await enter(lock, timeout, signal)
      if (isNo(lease ?? false)) return 'no'
      const name = String(leases.size + 1)
      leases.set(name, lease)
      if (exit) exits.set(name, exit)
      // A hold that returns before its release has given up on its callback.
      onReturn?.(() => exits.delete(name) && reply(0, `lost ${name}`))
      return `ok lease=${name}${lock.fence ? ` fence=${await lock.fence(lease)}` : ''}${await valid(lease)}`
    }
    case 'extend': {
      if (!lock.extend) break
      const lease = leases.get(args[0])
      return isNo(await lock.extend(lease, Number(args[1]), signal)) ? 'no' : `ok${await valid(lease)}`
    }
    case 'release': {
      const exit = exits.get(args[0])
      exits.delete(args[0])
      if (exit) return exit().then(() => 'ok')
      if (!lock.release) return lock.hold ? 'no' : 'unsupported'
      return isNo(await lock.release(leases.get(args[0]), signal)) ? 'no' : 'ok'
    }
    case 'close':
      if (!lock.close) break
      await lock.close()
      return 'ok'
  }
  return 'unsupported'
}

/**
 * Calls hold, and resolves when it runs its callback. The lease is false if it never does.
 * @param {Lock} lock
 * @param {number} timeout
 * @param {AbortSignal} signal
 * @returns {Promise<{ lease: unknown, exit?: () => Promise<unknown>, onReturn?: (listener: () => unknown) => unknown }>}
 */
function enter (lock, timeout, signal) {
  return new Promise((resolve, reject) => {
    /** @param {unknown} lease */
    const work = lease => new Promise(finish => {
      resolve({
        lease: lease || true,
        exit: () => { finish(undefined); return returned },
        onReturn: listener => returned.then(listener, listener)
      })
    })
    const returned = (async () => lock.hold?.(timeout, work, signal))()
    returned.then(() => resolve({ lease: false }), reject)
  })
}

/**
 * Redis returns 0 for failure.
 * @param {unknown} result
 */
const isNo = result => result === false || result === 0

/**
 * A bug in the adapter itself, such as a misspelled name, must not count against the lock.
 * @param {any} error
 */
function isBug (error) {
  const where = error?.stack?.match(/^ +at .*/m)?.[0] ?? ''
  const own = [process.argv[1], require('node:url').pathToFileURL(process.argv[1] ?? '').href]
  return error instanceof ReferenceError || /MODULE_NOT_FOUND/.test(error?.code) ||
    (error instanceof TypeError && own.some(file => where.includes(file)))
}

/**
 * @param {string} address
 * @returns {Node}
 */
function parseNode (address) {
  const colon = address.lastIndexOf(':')
  const node = { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
  // Not enumerable, so that a node can be spread into the options of a client.
  return /** @type {Node} */ (Object.defineProperty(node, 'url', { value: `redis://${address}` }))
}

/**
 * @param {string | number} number
 * @param {string} answer
 */
function reply (number, answer) {
  write(`${number} ${answer.replace(/\s+/g, ' ').trim()}`)
}

/** @param {string} line */
function write (line) {
  process.stdout.write(`${line}\n`)
}

module.exports = { serve, lost }
