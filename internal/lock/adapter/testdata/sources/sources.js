// See sources.py.
'use strict'
const crypto = require('node:crypto')
const { appendFileSync } = require('node:fs')
const { createInterface } = require('node:readline')

function draw (moment) {
  const sources = {
    random: Math.random(),
    randomBytes: crypto.randomBytes(16).toString('hex'),
    randomInt: crypto.randomInt(2 ** 40),
    randomUUID: crypto.randomUUID(),
    randomUUIDv7: crypto.randomUUIDv7(),
    getRandomValues: crypto.getRandomValues(new Uint32Array(2)),
    webRandomValues: globalThis.crypto.getRandomValues(new Uint32Array(2)),
    webRandomUUID: globalThis.crypto.randomUUID(),
    pseudoRandomBytes: crypto.pseudoRandomBytes(16).toString('hex'),
    hrtime: process.hrtime.bigint(),
    milliseconds: Date.now(),
    pid: process.pid
  }
  for (const [name, value] of Object.entries(sources)) appendFileSync('drawn', `${moment}/${name} ${value}\n`)
}

draw('start')
createInterface({ input: process.stdin }).on('line', line => {
  const [number, verb] = line.split(' ')
  if (verb === 'open') draw('open')
  console.log(number, { hello: 'ok protocol=1', acquire: 'no' }[verb] ?? 'ok')
})
