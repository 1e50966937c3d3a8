// Tests for node:test.
'use strict'
const { define } = require('./define.js')

/** Returns the flags of this process without which the test file may not load, such as --import tsx. */
function loaderFlags () {
  const loader = /^(--import|--require|-r|--loader|--experimental-loader|--env-file)$/
  return process.execArgv.filter((word, i, words) => loader.test(word.split('=')[0]) || loader.test(words[i - 1]) || /^--experimental-\w+-types$/.test(word))
}

const { testLock, testApp } = define((name, body) => {
  require('node:test')(name, t => body({ file: process.argv[1], signal: t.signal }, result => {
    // The TAP reporter escapes the line breaks within one diagnostic.
    const lines = result.exitCode === 0 ? result.text.trimEnd().split('\n') : []
    for (const line of lines) t.diagnostic(line)
    for (const report of result.reports) t.diagnostic(`[[ATTACHMENT|${report}]]`)
  }))
}, (file, pattern) => ['node', ...loaderFlags(), '--test', '--test-name-pattern', pattern, file])

module.exports = { testLock, testApp }
