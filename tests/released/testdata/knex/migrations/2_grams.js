// A migration that opts out of its transaction, as one that builds an index concurrently must.
exports.config = { transaction: false }
exports.up = (knex) => knex.raw('UPDATE parcels SET weight = weight * 1000')
exports.down = (knex) => knex.raw('UPDATE parcels SET weight = weight / 1000')
