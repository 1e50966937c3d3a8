// Lets loaders such as tsx compile in virtual time. Their compiler, esbuild, is a Go program that
// normally keeps running, and virtual time cannot tell whether such a program is working or idle.
// Here it runs once for each file, and exits.
'use strict'
const Module = require('node:module')

const compile = Reflect.get(Module.prototype, '_compile')
Reflect.set(Module.prototype, '_compile', /** @this {Module} @param {unknown[]} args */ function (...args) {
  const isCompiler = String(args[1]).endsWith('/esbuild/lib/main.js')
  if (isCompiler) process.env.ESBUILD_WORKER_THREADS = '0'
  const result = Reflect.apply(compile, this, args)
  if (isCompiler) {
    const esbuild = this.exports
    const transform = async (/** @type {unknown[]} */ ...input) => esbuild.transformSync(...input)
    this.exports = { ...esbuild, transform }
  }
  return result
})
