// Reports which source lines send each Redis command, in the replay of a run with a finding.
'use strict'
const { findSourceMap } = require('node:module')
const net = require('node:net')
const path = require('node:path')
const { fileURLToPath } = require('node:url')
const { promiseHooks } = require('node:v8')

const MAX_FRAMES = 8
const CLIENT = /\/node_modules\/(ioredis|@ioredis|iovalkey|redis|@redis|standard-as-callback|bluebird)\//

/**
 * Makes every write to a socket write a line with its stack.
 * @param {(line: string) => void} write
 */
function reportSends (write) {
  // A client may queue a command and send it from a callback. The lock's call into the client
  // is then known from the promise that it made. Calls from several lines are ambiguous.
  /** @type {Map<string, string[]>} */
  const unsent = new Map()
  /** @type {string[]} */
  let latest = []
  promiseHooks.onInit(() => {
    const { frames, inClient } = capture()
    if (inClient && frames.length > 0) unsent.set(frames[0], frames)
  })
  const send = net.Socket.prototype.write
  /** @param {any[]} args */
  net.Socket.prototype.write = function (...args) {
    if (this.remotePort !== undefined) {
      const { frames } = capture()
      if (frames.length > 0) latest = frames
      else if (unsent.size > 0) latest = unsent.size === 1 ? [...unsent.values()][0] : []
      unsent.clear()
      write(['#stack', ...latest].join('\t'))
    }
    return Reflect.apply(send, this, args)
  }
}

/** Returns the frames of the lock's code, and whether the innermost of them has called a client. */
function capture () {
  const frames = []
  let inClient = false
  for (const site of callSites()) {
    const { file, line } = sourceOf(site)
    if (CLIENT.test(file)) {
      inClient ||= frames.length === 0
    } else if (path.isAbsolute(file) && path.dirname(file) !== __dirname && frames.length < MAX_FRAMES) {
      const shown = file.includes('/node_modules/') ? file.split('/node_modules/').pop() : path.relative('', file)
      frames.push(`${shown}:${line} ${site.getFunctionName() ?? '<anonymous>'}`)
    }
  }
  return { frames, inClient }
}

/**
 * Returns the place of a call in the source. Libraries keep the lines of their installed files.
 * @param {NodeJS.CallSite} site
 */
function sourceOf (site) {
  let name = site.getFileName() ?? ''
  let line = site.getLineNumber() ?? 0
  const map = name.includes('/node_modules/') ? undefined : findSourceMap(name)
  const entry = map?.findEntry(line - 1, (site.getColumnNumber() ?? 0) - 1)
  if (entry && 'originalSource' in entry && entry.originalSource) {
    name = entry.originalSource
    line = entry.originalLine + 1
  }
  return { file: name.startsWith('file:') ? fileURLToPath(name) : name, line }
}

/** @returns {NodeJS.CallSite[]} */
function callSites () {
  const { prepareStackTrace, stackTraceLimit } = Error
  Object.assign(Error, { stackTraceLimit: 40 })
  Error.prepareStackTrace = (_, sites) => sites
  try {
    return /** @type {any} */ (new Error().stack)
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}

module.exports = { reportSends }
