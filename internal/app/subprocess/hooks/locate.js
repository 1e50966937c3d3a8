// Reports the line of the user's code before each write to a connection. Clients write later
// than they are called, so every asynchronous resource remembers the line that caused it.
'use strict'
const { createHook, executionAsyncResource } = require('node:async_hooks')
const { subscribe } = require('node:diagnostics_channel')
const { writeSync } = require('node:fs')
const { Socket } = require('node:net')
const { sourceOf, packageLineOf } = require('./sources.js')

const LOCATION_FD = 2 ** 31 - 1 // the preload library takes what is written to it

/** @typedef {{flow: number, line: string, packageLine?: string}} Origin A flow is a timer's callback, or the script. */
/** @type {WeakMap<object, Origin>} */
const origins = new WeakMap()
/**
 * The calls of the user's code into libraries that have neither written nor settled, by the ID of their promise.
 * @type {Map<number, {line: string, packages: string[]}>}
 */
const pending = new Map()
/** @type {Set<string>} the lines that have opened a connection */
const connecting = new Set()
/** @type {WeakMap<object, string>} the location of what a socket has not sent yet */
const unsent = new WeakMap()
let unknownFlows = 0

// A stack costs as much as a hundred promises, and loading a large program makes millions of them. So
// after this many promises in a row, the rest get no line until the program does something else. A
// call of a client is nearly always something else: it writes, connects, or schedules a callback.
const MAX_PROMISES_IN_A_ROW = 1000
const PART_OF_LOADING = /^(PROMISE|FSREQ|FILEHANDLE|DIRHANDLE)/
/** @type {WeakSet<object>} the resources whose callbacks end a row of promises */
const endsRow = new WeakSet()
let promisesInARow = 0

/**
 * Returns the innermost line of the user's code, and the packages that it has called. The line is
 * undefined if there is no such code on the stack, and empty if its place in the source is not known.
 * packageLine is the innermost line in those packages that is not of a client library.
 * @returns {{line?: string, packages: string[], packageLine?: string}}
 */
function caller () {
  const { prepareStackTrace, stackTraceLimit } = Error
  Error.prepareStackTrace = (_, frames) => frames
  Error.stackTraceLimit = 40
  const frames = /** @type {NodeJS.CallSite[]} */ (/** @type {unknown} */ (new Error().stack))
  Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  const packages = []
  let packageLine
  for (const frame of frames) {
    const { line, library } = sourceOf(frame)
    if (library) packages.push(library)
    if (library) packageLine ??= packageLineOf(frame)
    if (line !== undefined) return { line, packages, packageLine }
  }
  return { packages, packageLine }
}

/** @returns {Origin} */
function inherited () {
  return origins.get(executionAsyncResource()) ?? { flow: 0, line: '' }
}

/**
 * Notes a promise without looking at the stack. Its line may be any, so it does not inherit one.
 * @param {object} promise
 * @param {Origin} parent
 */
function skip (promise, { flow }) {
  if (flow !== 0) origins.set(promise, { flow, line: '' })
  if (pending.size > 0) pending.clear() // none of them is known to be the only call that waits
}

createHook({
  init (id, type, _, resource) {
    const parent = inherited()
    if (type === 'PROMISE' && ++promisesInARow > MAX_PROMISES_IN_A_ROW) return skip(resource, parent)
    if (!PART_OF_LOADING.test(type)) {
      promisesInARow = 0
      endsRow.add(resource)
    }
    const { line: own, packages, packageLine } = caller()
    const line = own ?? parent.line
    if (type === 'PROMISE' && own !== undefined && packages.length > 0) pending.set(id, { line, packages })
    // What a connection does later has nothing to do with the line that opened it.
    const connection = /^(TCP|GETADDRINFO)/.test(type)
    if (connection) connecting.add(line)
    const flow = type === 'Timeout' ? id : parent.flow
    const inPackage = packageLine ?? (own === undefined ? parent.packageLine : undefined)
    origins.set(resource, connection ? { flow, line: '' } : { flow, line, packageLine: inPackage })
  },
  before () {
    if (promisesInARow > 0 && endsRow.has(executionAsyncResource())) promisesInARow = 0
  },
  promiseResolve (id) {
    pending.delete(id)
  }
}).enable()

/**
 * A command that waited for the connection is sent by an event of that connection. Its line is
 * known if only one call waits in the packages that send it.
 * @param {string[]} packages
 * @returns {string}
 */
function waitingLine (packages) {
  const calls = [...pending.values()].filter(call => call.packages.some(name => packages.includes(name)))
  const lines = [...new Set(calls.map(call => call.line))]
  const commands = lines.length > 1 ? lines.filter(line => !connecting.has(line)) : lines
  return commands.length === 1 ? commands[0] : ''
}

/** @returns {string} the flow, the line and the package's line of the write that is being made, with tabs between */
function locate () {
  promisesInARow = 0
  const origin = inherited()
  const { line: own, packages, packageLine } = caller()
  const inPackage = packageLine ?? (own === undefined ? origin.packageLine : undefined) ?? ''
  if (own === undefined && !origin.line) return `${++unknownFlows}?\t${waitingLine(packages)}\t${inPackage}`
  const line = own ?? origin.line
  for (const [id, call] of pending) {
    if (call.line === line) pending.delete(id)
  }
  return `${origin.flow}\t${line}\t${inPackage}`
}

// On a new connection, fetch writes from an event of that connection. Its channels tell which request that is.
/** @typedef {{request: object, socket: Socket}} FetchMessage */
/** @type {WeakMap<object, string | undefined>} the location of a request of fetch, and of the socket that sends it */
const fetching = new WeakMap()
subscribe('undici:request:create', message => fetching.set(/** @type {FetchMessage} */ (message).request, locate()))
subscribe('undici:client:sendHeaders', message => {
  const { request, socket } = /** @type {FetchMessage} */ (message)
  fetching.set(socket, fetching.get(request))
})

const write = Socket.prototype.write
Reflect.set(Socket.prototype, 'write', /** @this {Socket} @param {unknown[]} args */ function (...args) {
  unsent.set(this, fetching.get(this) ?? locate())
  return Reflect.apply(write, this, args)
})

// A socket that is corked or still connecting sends later, when others may have been written to.
const send = Reflect.get(Socket.prototype, '_writeGeneric')
Reflect.set(Socket.prototype, '_writeGeneric', /** @this {Socket} @param {unknown[]} args */ function (...args) {
  writeSync(LOCATION_FD, unsent.get(this) ?? '')
  try {
    return Reflect.apply(send, this, args)
  } finally {
    writeSync(LOCATION_FD, '') // a pipe has not used it, and the next file must not
  }
})
