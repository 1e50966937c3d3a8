// Finds the place in the user's source that a stack frame stands for. What runs may have been
// compiled beforehand (tsc, a bundler) or in memory (tsx, ts-node), and only the inspector knows
// the text and the source map of every kind of script.
'use strict'
const { readFileSync } = require('node:fs')
const { SourceMap } = require('node:module')
const { dirname, relative, resolve } = require('node:path')
const { fileURLToPath, pathToFileURL } = require('node:url')

const start = process.cwd()
// The preload library's scripts are beside it, and one of them wraps the loading of modules.
const preloaded = (process.env.LD_PRELOAD ?? '').split(/[: ]/).map(library => resolve(dirname(library), 'esbuild.js'))

/** @typedef {{line?: string, library?: string}} Source It is empty for node's own code. */
/** @typedef {{verbatim: boolean, map?: SourceMap, base?: URL}} Script It is verbatim if it has the lines of its file. */
/** @type {Map<string, import('node:inspector').Debugger.ScriptParsedEventDataType>} */
const parsed = new Map()
/** @type {Map<string, Script>} */
const scripts = new Map()
/** @type {Map<string, string | undefined>} */
const files = new Map()

const session = process.features.inspector ? new (require('node:inspector').Session)() : undefined
session?.connect()
session?.on('Debugger.scriptParsed', ({ params }) => parsed.set(pathOf(params.url), params))
session?.post('Debugger.enable')
session?.post('Debugger.setSkipAllPauses', { skip: true })

/**
 * @param {string} name
 * @param {URL} [base]
 * @returns {string} the path of a file URL or of one of webpack's, or any other name as it is
 */
function pathOf (name, base) {
  const inProject = /^webpack:\/\/.*?\/(\.\.?\/.*)/.exec(name)?.[1]
  if (inProject) return resolve(start, inProject)
  try {
    return base || name.startsWith('file:') ? fileURLToPath(new URL(name, base)) : name
  } catch {
    return name // such as webpack://app/webpack/bootstrap
  }
}

/**
 * @param {string} path
 * @returns {string | undefined} the text of a file, if there is one
 */
function read (path) {
  if (!files.has(path)) {
    try {
      files.set(path, readFileSync(path, 'utf8').replace(/^\uFEFF/, ''))
    } catch {
      files.set(path, undefined)
    }
  }
  return files.get(path)
}

/**
 * Reports whether a script is the text of a file, or that text after node has replaced its types with spaces.
 * @param {string} path
 * @param {string} script
 */
function hasLinesOf (path, script) {
  const text = read(path)
  if (text === undefined || !/\.[cm]?ts$/.test(path)) return script === text
  const lines = script.split('\n')
  // Older releases put a space for each byte, and newer ones for each character.
  return text.split('\n').every((line, i) => {
    const stripped = lines[i] ?? ''
    return line.length === stripped.length || Buffer.byteLength(line) === Buffer.byteLength(stripped)
  })
}

/**
 * @param {string} path
 * @returns {Script}
 */
function inspect (path) {
  const script = parsed.get(path)
  if (!script) return { verbatim: false }
  let verbatim = false
  session?.post('Debugger.getScriptSource', { scriptId: script.scriptId }, (error, result) => { // called at once
    verbatim = !error && hasLinesOf(path, result.scriptSource.replace(/^\uFEFF/, ''))
  })
  if (!script.sourceMapURL) return { verbatim }
  try {
    const url = new URL(script.sourceMapURL, pathToFileURL(path))
    const inline = url.protocol === 'data:'
    const payload = JSON.parse(inline ? Buffer.from(url.pathname.split(',')[1], 'base64').toString() : readFileSync(url, 'utf8'))
    const root = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, '/') : ''
    return { verbatim, map: new SourceMap(payload), base: new URL(root, inline ? pathToFileURL(path) : url) }
  } catch {
    return { verbatim } // the map is missing or damaged
  }
}

/**
 * @param {string} path
 * @returns {string | undefined} the package that a file belongs to
 */
function libraryOf (path) {
  return /.*\/node_modules\/([^/]+)/.exec(path)?.[1]
}

/**
 * @param {string} path
 * @param {number} line
 * @returns {Source}
 */
function place (path, line) {
  return { line: `${path.startsWith(start + '/') ? relative(start, path) : path}:${line}` }
}

/**
 * @param {NodeJS.CallSite} frame
 * @returns {Source} with an empty line for code of the user's whose place is not known
 */
function sourceOf (frame) {
  const path = pathOf(frame.getFileName() ?? '')
  const library = libraryOf(path)
  const isOwn = dirname(path) === __dirname || preloaded.includes(path)
  if (library || !path.startsWith('/') || isOwn) return { library }
  const script = scripts.get(path) ?? inspect(path)
  scripts.set(path, script)
  const line = frame.getLineNumber() ?? 0
  const entry = script.map?.findEntry(line - 1, (frame.getColumnNumber() ?? 0) - 1)
  // An entry of an earlier line is that of other code.
  if (entry && 'originalSource' in entry && entry.originalSource && entry.generatedLine === line - 1) {
    const original = pathOf(entry.originalSource, script.base)
    if (libraryOf(original)) return { library: libraryOf(original) } // a bundle contains its libraries
    if (read(original) !== undefined) return place(original, entry.originalLine + 1)
  } else if (script.map) {
    return {} // a helper that the compiler has added
  }
  return script.verbatim ? place(path, line) : { line: '' }
}

// These packages only send what their callers ask for.
const CLIENTS = new Set([
  'ioredis', 'redis', '@redis', 'standard-as-callback', 'bluebird', 'pg', 'pg-pool', 'pg-protocol', 'postgres', 'mysql',
  'mysql2', 'sequelize', 'retry-as-promised', 'typeorm', '@prisma', 'drizzle-orm', 'axios', 'follow-redirects', 'undici'
])

/**
 * @param {NodeJS.CallSite} frame
 * @returns {string | undefined} the place of a frame in an installed package that is no client library
 */
function packageLineOf (frame) {
  const file = /.*\/node_modules\/(.*)/.exec(frame.getFileName() ?? '')?.[1]
  const isClient = file?.split('/', 2).some((name, i) => CLIENTS.has(name) && (i === 0 || file.startsWith('@')))
  return file === undefined || isClient ? undefined : `${file}:${frame.getLineNumber()}`
}

module.exports = { sourceOf, packageLineOf }
