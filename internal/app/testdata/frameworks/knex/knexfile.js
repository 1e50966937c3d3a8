module.exports = {
  client: 'pg',
  connection: { host: 'postgres', user: 'shop', password: 'in production', database: 'shop' }
}
