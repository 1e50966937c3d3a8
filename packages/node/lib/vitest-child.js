// Stands in for vitest.mjs in the processes that holdfast starts, where tsx may compile a test file to CommonJS.
'use strict'
const { define } = require('./define.js')

module.exports = define(() => {
  throw new Error('load holdfast/vitest with import, not with require')
})
