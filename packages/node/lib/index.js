// The API for any test runner.
'use strict'
const { inspect } = require('node:util')
const { lost } = require('./adapter.js')
const { Failure, passed, runApp, runLock } = require('./run.js')

/** @import { App, LockOptions } from './types.js' */

/**
 * @param {string} file
 * @param {LockOptions} options
 */
async function checkLock (file, options = {}) {
  if (typeof file !== 'string') throw new TypeError('checkLock takes the path of a lock file; for a class, use testLock')
  return passed(await runLock({ name: file, id: inspect([file, options]) }, file, options))
}

/** @param {App} app */
async function checkApp (app) {
  return passed(await runApp({ name: '', id: inspect(app) }, app))
}

module.exports = { Failure, checkApp, checkLock, lost }
