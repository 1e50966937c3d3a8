// Tests for Jest.
'use strict'
const { define } = require('./define.js')

const NO_TIMEOUT = 2 ** 31 - 1

const { testLock, testApp } = define((name, body) => {
  const { test, expect } = /** @type {any} */ (globalThis)
  test(name, () => body({ file: expect.getState().testPath }, result => {
    // jest-junit copies the console to its XML, where Jenkins and GitLab find attachments.
    const attachments = result.reports.map(report => `[[ATTACHMENT|${report}]]`)
    const lines = result.exitCode === 0 ? [result.text, ...attachments] : attachments
    if (lines.length > 0) console.log(lines.join('\n'))
  }), NO_TIMEOUT)
}, (file, pattern) => ['npx', 'jest', file, '-t', pattern])

module.exports = { testLock, testApp }
