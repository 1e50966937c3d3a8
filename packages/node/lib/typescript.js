// Chooses how node loads a test file that is written in TypeScript.
'use strict'
const { createRequire } = require('node:module')

const TYPESCRIPT = /\.([cm]?ts|tsx)$/
const LOADER_FLAG = /(^|\s)(-r|--require|--import|--(experimental-)?loader|--experimental-(strip|transform)-types)\b/

/**
 * Returns the flags that node needs in addition to the user's. tsx is preferred to node's type
 * stripping, because it accepts what the runners do: enums, path aliases, imports without an extension.
 * @param {string} file
 * @param {string[]} nodeArgs
 * @returns {string[]}
 */
function typeScriptFlags (file, nodeArgs) {
  if (!TYPESCRIPT.test(file) || LOADER_FLAG.test(nodeArgs.join(' '))) return []
  try {
    return ['--import', createRequire(file).resolve('tsx')]
  } catch (cause) {
    if (Reflect.get(process.features, 'typescript') || LOADER_FLAG.test(process.env.NODE_OPTIONS ?? '')) return []
    throw new Error(`node cannot load ${file} without type stripping: run "npm install --save-dev tsx"`, { cause })
  }
}

module.exports = { typeScriptFlags }
