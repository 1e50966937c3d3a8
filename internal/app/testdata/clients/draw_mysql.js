// Draws a ticket under a row lock. With AUTOCOMMIT=1, that lock ends with its statement.
const mysql = require('mysql2/promise')

async function draw () {
  const ssl = process.env.TLS === '1' ? {} : undefined
  const database = await mysql.createConnection({ host: 'db.internal', user: 'shop', password: 'anything', ssl })
  await database.changeUser({ user: 'clerk', password: 'other', database: 'tickets' })
  if (process.env.AUTOCOMMIT !== '1') await database.beginTransaction()
  const [[{ n }]] = await database.execute('SELECT n FROM counter FOR UPDATE')
  await database.execute('UPDATE counter SET n = ?', [n + 1])
  await database.commit()
  console.log('drew', n)
  await database.end()
}

draw()
