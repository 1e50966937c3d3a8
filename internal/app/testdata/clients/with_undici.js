'use strict'
const http = require('node:http')
const { Client, fetch } = require('undici')
const { LARGE, show } = require('./report')

// undici does not send Expect.
function expectContinue (path) {
  return new Promise((resolve, reject) => {
    const request = http.request(process.env.WEB + path, { method: 'PUT', agent: false, headers: { Expect: '100-continue', 'Content-Length': 3 } })
    request.on('continue', () => request.end('abc')).on('error', reject)
    request.on('response', async reply => resolve([reply.statusCode, (await reply.toArray()).join('')]))
  })
}

async function main () {
  const client = new Client(process.env.WEB, { pipelining: 4 })
  const call = async (method, path, body) => {
    const interim = []
    const reply = await client.request({ method, path, body, onInfo: info => interim.push(info.statusCode) })
    return [interim, reply.statusCode, await reply.body.text()]
  }
  show('hints', await call('GET', '/hints'))
  show('pipelined', await Promise.all(['/large', '/status/204', '/hints', '/chunks', '/status/304'].map(path => call('GET', path))))
  show('head', await call('HEAD', '/large'))
  show('upload', await call('POST', '/echo', LARGE))
  show('until close', await call('GET', '/close'))
  show('fetch', await (await fetch(process.env.WEB + '/large')).text())
  show('continue', await expectContinue('/echo'))
  show('do not continue', await expectContinue('/status/417'))
  await client.close()
}

main()
