'use strict'
const { Client } = require('pg')
const { COLUMNS, LARGE, show } = require('./report')

async function main () {
  const db = new Client(process.env.POSTGRES)
  await db.connect()
  const rows = async (...query) => [await db.query(...query)].flat().map(result => [result.command, result.rowCount, result.rows])
  show('statements', await rows("CREATE TEMPORARY TABLE t (n int, s text); -- a\nINSERT INTO t VALUES (0, ';'); SELECT * FROM t"))
  show('rows', await rows('SELECT n, md5(n::text) FROM generate_series(1, 10000) n'))
  show('value', await rows('SELECT $1::text', [LARGE]))
  show('columns', await rows(`/* a; b */ SELECT ${COLUMNS}`))
  show('error', await rows('SELECT 1 / $1', [0]).catch(e => e.message))
  show('copy without data', await rows('COPY t FROM STDIN').catch(e => e.message))
  for (const n of [1, 2]) show('prepared', await rows({ name: 'next', text: 'SELECT $1 + 1', values: [n] }))
  for (let i = 0; i < 1000; i++) console.log('more short lines than a socket holds')
  await db.end()
}

main()
