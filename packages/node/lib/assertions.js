// Describes a failed assertion in one line, which is what a report quotes.
'use strict'
const fs = require('node:fs')
const path = require('node:path')
const { fileURLToPath } = require('node:url')
const { stripVTControlCharacters } = require('node:util')

/** Matches a stack frame with an absolute path, so none of node's own. */
const FRAME = /^\s+at (?:async )?(?:.*? \()??((?:file:\/\/)?\/.*):(\d+):\d+\)?$/gm

/**
 * Returns any other error as it is.
 * @param {any} error
 * @returns {unknown}
 */
function describeFailure (error) {
  if (error?.name !== 'AssertionError' && !error?.matcherResult) return error
  let message = stripVTControlCharacters(String(error.message)).trim().replace(/\s*\n\s*/g, ' ')
  const frame = [...String(error.stack).matchAll(FRAME)].find(([, file]) => !file.includes('/node_modules/'))
  if (!frame) return `AssertionError: ${message}`
  const file = frame[1].startsWith('file:') ? fileURLToPath(frame[1]) : frame[1]
  // For assert(value), node quotes the wrong expression or none in ES modules and compiled code.
  if (error.generatedMessage && error.operator === '==' && error.expected === true && fs.existsSync(file)) {
    message = fs.readFileSync(file, 'utf8').split('\n')[Number(frame[2]) - 1]?.trim() ?? message
  }
  return `AssertionError: ${message} (${path.relative('.', file)}:${frame[2]})`
}

module.exports = { describeFailure }
