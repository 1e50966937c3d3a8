// Lets loaders such as tsx compile in virtual time. Their compiler, esbuild, normally keeps running as a
// second process, which would prevent copies. Here it runs once for each file, outside virtual time,
// and no virtual time passes until it has exited.
'use strict'
const fs = require('node:fs')
const Module = require('node:module')

const O_TMPFILE = 0o20000000 | fs.constants.O_DIRECTORY

/**
 * Is like execFileSync, but polls: any wait would let virtual time advance.
 * @param {string} command
 * @param {string[]} args
 * @param {{cwd: string, input: Uint8Array}} options
 */
function runCompiler (command, args, { cwd, input }) {
  const open = () => fs.openSync(require('node:os').tmpdir(), O_TMPFILE | fs.constants.O_RDWR, 0o600)
  const [request, response] = [open(), open()]
  try {
    fs.writeSync(request, input, 0, input.length, 0)
    const env = { ...process.env, LD_PRELOAD: '' }
    const child = require('node:child_process').spawn(command, args, { cwd, env, stdio: [request, response, 'inherit'] })
    if (!child.pid) throw new Error(`cannot start ${command}`)
    child.unref()
    while (!fs.readFileSync(`/proc/${child.pid}/stat`, 'latin1').includes(') Z ')) continue
    const output = Buffer.alloc(fs.fstatSync(response).size)
    fs.readSync(response, output, 0, output.length, 0)
    return output
  } finally {
    fs.closeSync(request)
    fs.closeSync(response)
  }
}

const compile = Reflect.get(Module.prototype, '_compile')
Reflect.set(Module.prototype, '_compile', /** @this {Module} @param {unknown[]} args */ function (...args) {
  if (!String(args[1]).endsWith('/esbuild/lib/main.js')) return Reflect.apply(compile, this, args)
  process.env.ESBUILD_WORKER_THREADS = '0'
  const load = this.require.bind(this)
  Reflect.set(this, 'require', (/** @type {string} */ name) => name === 'child_process' ? { ...load(name), execFileSync: runCompiler } : load(name))
  const result = Reflect.apply(compile, this, args)
  const esbuild = this.exports
  const transform = async (/** @type {unknown[]} */ ...input) => esbuild.transformSync(...input)
  this.exports = { ...esbuild, transform }
  return result
})
