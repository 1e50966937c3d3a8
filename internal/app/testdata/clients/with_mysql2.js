'use strict'
const mysql = require('mysql2/promise')
const { COLUMNS, LARGE, show } = require('./report')

async function main () {
  const db = await mysql.createConnection({ uri: process.env.MYSQL, multipleStatements: true })
  const rows = async result => (await result)[0]
  show('statements', await rows(db.query("CREATE TEMPORARY TABLE t (n int, s text); # a\nINSERT INTO t VALUES (0, ';'); SELECT * FROM t")))
  show('rows', await rows(db.query('SELECT NULL, seq, md5(seq) FROM seq_1_to_10000')))
  show('columns', await rows(db.execute(`/* a; b */ SELECT ${COLUMNS}`)))
  show('error', await db.execute('SELECT * FROM missing').catch(e => e.message))
  for (const n of [1, 2]) show('prepared', await rows(db.execute('SELECT ? + 1', [n])))
  db.unprepare('SELECT ? + 1')
  show('two packets each way', await rows(db.execute('SELECT ? AS s', [LARGE.repeat(6)])))
  await db.changeUser({})
  show('new session', await db.query('SELECT * FROM t').catch(e => e.message))
  await db.end()
}

main()
