const knex = require('knex')(require('./knexfile'))

async function draw (transaction) {
  const query = transaction('counter').where({ id: 1 }).first()
  const { n } = await (process.env.FIXED ? query.forUpdate() : query)
  await transaction('counter').where({ id: 1 }).update({ n: n + 1 })
  return n + 1
}

knex.transaction(draw).then(n => console.log('ticket', n)).finally(() => knex.destroy())
