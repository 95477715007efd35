// SPDX-License-Identifier: Apache-2.0
//
// An RCON client that is not ours. It runs one command, and prints the answer
// or the refusal as a JSON object.
//
//   node rcon.js HOST PORT PASSWORD COMMAND

const { Rcon } = require('rcon-client')

const [host, port, password, command] = process.argv.slice(2)
const say = (event, more) => console.log(JSON.stringify({ event, ...more }))

async function run () {
  const client = await Rcon.connect({ host, port: Number(port), password, timeout: 60000 })
  say('answer', { text: await client.send(command) })
  await client.end()
}

run().catch(err => say('refused', { message: err.message }))
