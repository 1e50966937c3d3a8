// Tests for Vitest.
import { define, isChild } from './define.js'

// @ts-expect-error: the project that uses this file has installed it
const vitest = isChild ? undefined : await import('vitest')

export const { testLock, testApp } = define((name, body) => {
  vitest.test(name, { timeout: 0 }, (/** @type {any} */ { task, signal, annotate }) =>
    body({ file: task.file.filepath, signal }, async result => {
      if (result.exitCode === 0) console.log(result.text)
      for (const path of result.reports) await annotate?.('holdfast timeline', { path, contentType: 'text/html' })
    }))
}, (file, pattern) => ['npx', 'vitest', 'run', file, '-t', pattern])
