// The start of a replica, which applies the pending migrations.
const knex = require('knex')({ client: 'pg', connection: process.env.DATABASE_URL })

const migration = process.argv[2] === 'first' ? knex.migrate.up() : knex.migrate.latest()
migration.catch((error) => console.log(error.message)).finally(() => knex.destroy())
