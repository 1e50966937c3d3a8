// Describes a test to the holdfast program, which does the rest.
'use strict'
const { spawn } = require('node:child_process')
const { createRequire } = require('node:module')
const path = require('node:path')
const { findProgram } = require('./program.js')
const { typeScriptFlags } = require('./typescript.js')

/** @import { App, CommonOptions, LockClass, LockOptions, Result } from './types.js' */

/**
 * A test's name and file. Its classes and functions run in processes that load that file.
 * rerun is the command that runs only this test.
 * @typedef {{ name: string, id?: string, file?: string, rerun?: string[], signal?: AbortSignal }} Test
 */

/** Marks the arguments of such a process: FILE --holdfast ROLE NAME. */
const CHILD_FLAG = '--holdfast'

const time = (/** @type {number | undefined} */ ms) => ms === undefined ? undefined : `${ms}ms`

const asStrings = (/** @type {Record<string, unknown>} */ values) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]))

class Failure extends Error {
  /** @param {Result} result */
  constructor (result) {
    super(result.text)
    this.stack = `Failure: ${result.text}` // the report has the lines that matter
    // Not enumerable, or runners would print the report twice.
    Object.defineProperties(this, { name: { value: 'Failure' }, result: { value: result } })
  }
}

/**
 * @param {Test} test
 * @param {LockClass | string} lock
 * @param {LockOptions} options
 */
async function runLock (test, lock, options) {
  const { quorum, reentrant, fair, threads, cancel, permits, renews, reportsLoss, silentRelease, drift, minHold, fixedTtl, keys, topology, failOn = 'bug', scenarios, first, budget, ...common } = options
  const has = (/** @type {string} */ method) => typeof lock === 'function' && method in (lock.prototype ?? {})
  if (typeof lock !== 'string' && !(has('acquire') && has('release')) && !has('hold')) {
    throw new TypeError('a lock is the path of a lock file, or a class with the methods acquire and release, or hold')
  }
  const abilities = Object.entries({ extend: has('extend'), fence: has('fence'), until: has('remaining'), renews, lost: reportsLoss })
    .filter(([, declared]) => declared).map(([ability]) => ability)
  const declared = {
    quorum, reentrant, fair, threads, cancel, permits, drift, keys, topology, abilities, silent_release: silentRelease, min_hold: minHold && `${minHold}ms`,
    fixed_ttl: fixedTtl && `${fixedTtl}ms`, readers: has('acquireRead'), warm_up: has('close')
  }
  const subject = typeof lock === 'string' ? { file: lock } : { name: test.name, command: childCommand(test, 'lock', common) }
  return run(test, { lock: { ...subject, declared, scenarios }, options: { 'fail-on': failOn, first, budget: time(budget) } }, common)
}

/**
 * @param {Test} test
 * @param {App} app
 */
async function runApp (test, app) {
  const { worker, procfile, programs = {}, scale = {}, request = [], postgres, migrate, setup, check, once, workers, duration, real, cloneDatabases, redis, topology, failOn, fenced, quick, first, orders, faults, grace, lockKey, dataKey, showLimits, budget, seed, ...others } = app
  const { outbound, stubs, serial, serialIgnore, migrateInput, prepare, mysql, mysqlSetting, ...common } = others
  if (once !== undefined && typeof once !== 'string') throw new TypeError('once must be a string with a regular expression')
  /** @type {(role: string, step: App['setup']) => object | undefined} */
  const command = (role, step) => {
    if (step === undefined) return undefined
    if (typeof step === 'string') return { shell: step }
    return { args: typeof step === 'function' ? childCommand(test, role, common) : step }
  }
  const commands = Object.entries({ worker, migrate, setup, prepare, check }).map(([role, step]) => [role, command(role, step)])
  const requests = [request].flat().map((step, i) => command(`request-${i}`, step))
  const named = Object.entries(programs).map(([name, program]) => {
    const { command: step, environment = {}, ...rest } =
      typeof program === 'string' || Array.isArray(program) ? { command: program } : program
    return [name, { ...command(name, step), ...rest, environment: asStrings(environment) }]
  })
  const replicas = Object.entries(scale).map(([name, count]) => `${name}=${count}`)
  const search = { 'fail-on': failOn, quick, first, orders, faults, grace: time(grace), 'lock-key': lockKey, 'data-key': dataKey, 'show-limits': showLimits }
  const effects = { outbound, stubs, serial, 'serial-ignore': serialIgnore, 'migrate-input': migrateInput }
  const database = { postgres, mysql, 'mysql-setting': mysqlSetting }
  const options = { ...effects, ...database, procfile, scale: replicas, once, workers, real, 'clone-databases': cloneDatabases, redis, topology, fenced, ...search, for: time(duration), budget: time(budget), seed: seed?.toString() }
  const described = { name: test.name, requests, programs: Object.fromEntries(named), ...Object.fromEntries(commands) }
  return run(test, { app: described, options }, common)
}

/**
 * @param {Test} test
 * @param {string} role
 * @param {CommonOptions} options
 */
function childCommand ({ file, name }, role, { nodeArgs = [] }) {
  if (!file) throw new TypeError(`${role} is a function: use testApp of holdfast/node-test, holdfast/jest or holdfast/vitest`)
  // --test-only keeps the file's other tests from running there.
  return [process.execPath, '--test-only', ...typeScriptFlags(file, nodeArgs), ...nodeArgs, file, CHILD_FLAG, role, name]
}

/**
 * @param {Test} test
 * @param {object} subject
 * @param {CommonOptions} options
 * @returns {Promise<Result>}
 */
function run (test, subject, options) {
  const { baseline, env, directory = '.', signal = test.signal } = options
  const unknown = Object.keys(options).filter(key => !['baseline', 'env', 'directory', 'signal', 'nodeArgs'].includes(key))
  if (unknown.length > 0) throw new TypeError(`unknown option ${unknown.join(', ')}`)
  signal?.throwIfAborted()
  const cwd = path.resolve(directory)
  const modules = createRequire(test.file ?? path.join(cwd, 'test.js')).resolve.paths('holdfast') ?? []
  const request = {
    ...subject,
    id: test.id ?? `${path.relative(cwd, test.file ?? cwd).replaceAll(path.sep, '/')} ${test.name}`,
    rerun: test.rerun,
    directory: cwd,
    runtime: 'node',
    executable: process.execPath,
    path: [...modules, path.dirname(__dirname), path.dirname(test.file ?? __filename)],
    baseline,
    env: asStrings(env ?? {})
  }
  // Under node --test, NODE_TEST_CONTEXT would make the test file write a binary format.
  const program = spawn(findProgram(), ['package-test'], { env: { ...process.env, NODE_TEST_CONTEXT: undefined } })
  const interrupt = () => program.stdin.end() // it stops when its input is closed
  signal?.addEventListener('abort', interrupt)
  program.stderr.on('data', progress => process.stderr.write(progress))
  program.stdin.on('error', () => {}).write(`${JSON.stringify(request)}\n`) // an early exit is reported below
  let response = ''
  program.stdout.setEncoding('utf8').on('data', text => { response += text })
  return new Promise((resolve, reject) => {
    program.on('error', reject).on('close', (code, killed) => {
      signal?.removeEventListener('abort', interrupt)
      if (code === 0 && response.startsWith('{')) resolve(JSON.parse(response))
      else reject(new Error(`holdfast exited with ${code ?? killed} and no result; see its standard error`))
    })
  })
}

/** @param {Result} result */
function passed (result) {
  if (result.exitCode !== 0) throw new Failure(result)
  return result
}

module.exports = { CHILD_FLAG, Failure, passed, runApp, runLock }
