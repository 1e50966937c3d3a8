// Defines tests. A test file is loaded by its runner, and again by each process that holdfast
// starts for one of its classes or functions. There, testLock and testApp run that part instead.
'use strict'
const path = require('node:path')
const { serve } = require('./adapter.js')
const { describeFailure } = require('./assertions.js')
const { CHILD_FLAG, passed, runApp, runLock } = require('./run.js')

/** @import { App, LockClass, Result, TestApp, TestLock } from './types.js' */
/** @import { Test } from './run.js' */

/**
 * Registers a test with a runner. The body takes the test's file, and a function that attaches the result.
 * @typedef {(name: string, body: (test: Omit<Test, 'name'>, attach: (result: Result) => unknown) => Promise<void>) => void} Register
 */

const [flag, role, wanted] = process.argv.slice(2)
const isChild = flag === CHILD_FLAG

/**
 * @param {Register} register
 * @param {(file: string, pattern: string) => string[]} [rerun] returns the runner's command for the tests of a file that match
 * @returns {{ testLock: TestLock, testApp: TestApp }}
 */
function define (register, rerun) {
  if (isChild) return defineInChild()
  /** @type {(name: string, run: (test: Test) => Promise<Result>) => void} */
  const add = (name, run) => register(name, async (test, attach) => {
    const pattern = name.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&') + '$' // the names of its groups may precede it
    const result = await run({ ...test, name, rerun: rerun?.(path.relative('.', test.file ?? '.'), pattern) })
    await attach(result)
    passed(result)
  })
  return {
    testLock: (name, lock, options = {}) => add(name, test => runLock(test, lock, options)),
    testApp: (name, app) => add(name, test => runApp(test, app))
  }
}

/** @returns {{ testLock: TestLock, testApp: TestApp }} */
function defineInChild () {
  stubRunnerGlobals()
  let found = false
  // A check that did not finish must not exit with 0.
  let failure = `${process.argv[1]} defines no test named "${wanted}" when node loads it. With node:test, define it outside describe`
  process.on('beforeExit', () => { if (failure) fail(failure) })
  /** @type {(name: string, start: () => unknown) => void} */
  const select = (name, start) => {
    if (name !== wanted) return
    if (found) fail(`two tests in ${process.argv[1]} are named "${name}"`)
    found = true
    failure = `${role} returned a promise that never settled`
    setImmediate(async () => { // after the rest of the file
      try {
        if (await start() === false) fail(`${role} returned false`)
      } catch (error) {
        fail(describeFailure(error))
      }
      failure = ''
      // A worker ends like any program. The others need not close their connections, but a
      // promise that they forgot to await gets a second of virtual time in which to fail.
      if (role !== 'worker' && role !== 'lock') setTimeout(() => process.exit(), 1000).unref()
    })
  }
  return {
    testLock: (name, lock) => select(name, () => serve(/** @type {LockClass} */ (lock))),
    testApp: (name, app) => select(name, /** @type {() => unknown} */ (stepOf(app)))
  }
}

/**
 * Returns the part of an application that this process is to run.
 * @param {App} app
 */
function stepOf (app) {
  const [option, index = 0] = role.split('-')
  return [app[/** @type {keyof App} */ (option)]].flat()[Number(index)]
}

/** @param {unknown} message */
function fail (message) {
  console.error(message)
  process.exit(1)
}

/** Lets a file that uses the globals of Jest or Vitest load without them. */
function stubRunnerGlobals () {
  /** @type {any} */
  const ignore = new Proxy(() => ignore, { get: () => ignore })
  /** @type {(name: string, body: () => void) => void} */
  const runBody = (_, body) => body()
  const describe = new Proxy(runBody, { get: (_, modifier) => modifier === 'only' ? runBody : ignore })
  const ignored = ['test', 'it', 'beforeAll', 'beforeEach', 'afterAll', 'afterEach'].map(name => [name, ignore])
  Object.assign(globalThis, { describe }, Object.fromEntries(ignored))
}

module.exports = { define, isChild }
