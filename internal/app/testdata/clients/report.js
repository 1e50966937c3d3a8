// Prints one line for each result. It has a digest, because results are large.
'use strict'
const { createHash } = require('node:crypto')

exports.LARGE = '0123456789'.repeat(300000)
exports.COLUMNS = Array.from({ length: 300 }, (_, i) => `${i} AS column_number_${i}`).join(', ')
exports.show = (name, result) => console.log(name, 'x' + createHash('md5').update(JSON.stringify(result)).digest('hex'))
