exports.up = async knex => {
  await knex.schema.createTable('counter', table => {
    table.increments()
    table.integer('n')
    table.timestamps(true, true)
  })
  await knex('counter').insert({ n: 0 })
}

exports.down = knex => knex.schema.dropTable('counter')
