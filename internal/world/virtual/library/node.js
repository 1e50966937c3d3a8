// What is random in a node program comes from the seed. Its own sources mix in the processor's
// counter, which no library can answer for. NODE_OPTIONS loads this file first.
'use strict'
const crypto = require('crypto')
const { openSync, readSync } = require('fs')
require('./esbuild.js')

const { setFlagsFromString } = require('v8')
// A copy lives for a moment, and would spend a quarter of it optimising.
setFlagsFromString('--no-opt')
// Each copy would finish a collection that its original has begun, and so write to the whole heap.
setFlagsFromString('--no-incremental-marking')
if (!process.env.HOLDFAST_APPLICATION) {
  // An adapter has a warm-up, so all is compiled at its first call.
  setFlagsFromString('--no-lazy-feedback-allocation --always-sparkplug')
} else if (parseInt(process.versions.node) >= 20) {
  // Each copy would also collect the young objects of the startup as soon as it is idle.
  setFlagsFromString('--no-minor-gc-task')
}

const device = openSync('/dev/urandom') // the library answers for it
const drawn = new Uint32Array(2)

Math.random = () => {
  fill(drawn)
  return ((drawn[0] >>> 11) * 2 ** 32 + drawn[1]) / 2 ** 53
}

function fill (buffer, offset = 0, size = undefined) {
  const bytes = ArrayBuffer.isView(buffer)
    ? new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength)
    : new Uint8Array(buffer)
  if (bytes.length) readSync(device, bytes, offset, size ?? bytes.length - offset)
  return buffer
}

crypto.randomFillSync = fill
crypto.randomFill = (buffer, ...rest) => {
  const done = rest.pop()
  process.nextTick(done, null, fill(buffer, ...rest))
}
crypto.randomBytes = (size, done) => {
  const bytes = fill(Buffer.alloc(size))
  if (!done) return bytes
  process.nextTick(done, null, bytes)
}
crypto.randomInt = (least, most, done) => {
  if (typeof most !== 'number') [least, most, done] = [0, least, most]
  const n = least + Math.floor(Math.random() * (most - least))
  if (!done) return n
  process.nextTick(done, null, n)
}
crypto.randomUUID = () => {
  const b = fill(Buffer.alloc(16))
  b[6] = (b[6] & 15) | 64
  b[8] = (b[8] & 63) | 128
  return b.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
crypto.webcrypto.getRandomValues = fill
if (globalThis.crypto) globalThis.crypto.getRandomValues = fill
