exports.up = (knex) => knex.raw('CREATE TABLE parcels AS SELECT 2 AS weight')
exports.down = (knex) => knex.raw('DROP TABLE parcels')
