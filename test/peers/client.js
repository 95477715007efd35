// SPDX-License-Identifier: Apache-2.0
//
// A Minecraft client that is not ours. It joins and prints what it sees, one
// JSON object per line; lines of its input are commands (/...), questions for
// suggestions (tab /...), buttons (click ID), quit, or chat. It follows
// transfers.
//
//   node client.js HOST PORT VERSION NAME
//
// In online mode it needs SESSION_SERVER, ACCESS_TOKEN and PROFILE_ID in its
// environment. FORCED_HOST replaces the host in its handshake.

'use strict'

const readline = require('readline')
const mc = require('minecraft-protocol')
const nbt = require('prismarine-nbt')
const { plain } = require('./text')

const [host, port, version, username] = process.argv.slice(2)
const { SESSION_SERVER: sessionServer, ACCESS_TOKEN: accessToken, PROFILE_ID: id, FORCED_HOST: fakeHost } = process.env

const began = Date.now()
function say (event, more) {
  console.log(JSON.stringify({ event, after: Date.now() - began, ...more }))
}

// online logs in with an account that needs no service but the session server.
function online (client, options) {
  client.session = { accessToken, selectedProfile: { id, name: username } }
  client.username = username
  options.accessToken = accessToken
  options.haveCredentials = true
  options.connect(client)
}

const LOADED = 0
const ACCEPTED = 3
const DOWNLOADED = 4

const LOGIN = 2
const TRANSFER = 3

const cookies = new Map()
const typedEarly = []
let current = connect({ host, port: Number(port) }, LOGIN)

function connect (address, intent) {
  const options = {
    ...address,
    version,
    username,
    fakeHost,
    hideErrors: true,
    ...(accessToken ? { sessionServer, auth: online } : { auth: 'offline' })
  }
  const client = mc.createClient(options)
  // The library knows no other intent than to log in, and always authenticates.
  const write = client.write.bind(client)
  client.write = (name, p) => write(name, name === 'set_protocol' ? { ...p, nextState: intent } : p)
  client.prependListener('encryption_begin', p => { options.haveCredentials &&= p.shouldAuthenticate })
  report(client)
  answer(client)
  return client
}

function report (client) {
  client.on('state', state => say('state', { state }))
  client.on('login', () => say('login', { uuid: client.uuid, username: client.username }))
  client.on('start_configuration', () => say('start_configuration'))
  client.on('system_chat', p => say('chat', { text: plain(p.content), overlay: Boolean(p.isActionBar) }))
  client.on('chat', p => say('chat', { text: plain(p.message) })) // before 1.19
  client.on('profileless_chat', p => say('chat', { text: plain(p.message) })) // the console's say
  client.on('disconnect', p => say('disconnect', { reason: plain(p.reason) }))
  client.on('kick_disconnect', p => say('disconnect', { reason: plain(p.reason) }))
  client.on('registry_data', p => say('registry', { id: p.id, entries: p.entries?.length }))
  client.on('tags', () => say('tags'))
  client.on('declare_commands', p => {
    const root = p.nodes[p.rootIndex]
    say('commands', { names: root.children.map(i => p.nodes[i].extraNodeData?.name) })
  })
  client.on('tab_complete', p => say('suggestions', { matches: p.matches.map(m => m.match) }))
  client.on('show_dialog', p => {
    const { title, body, action } = nbt.simplify(p.dialog)
    const parts = [title, ...body.map(b => b.contents), action.label]
    say('dialog', { text: parts.map(plain).join(' | '), id: action.action.id })
  })
  client.on('clear_dialog', () => say('clear_dialog'))
  client.on('error', e => say('error', { message: e.message }))
  client.on('end', reason => {
    if (client !== current) return
    say('end', { reason: plain(reason) })
    process.exit()
  })
}

// answer does what the game's client does and the library does not.
function answer (client) {
  client.on('login', () => typedEarly.splice(0).forEach(type))
  client.on('position', p => client.write('teleport_confirm', { teleportId: p.teleportId }))
  client.on('store_cookie', p => cookies.set(p.key, p.value))
  client.on('cookie_request', p => {
    const key = p.cookie ?? p.key
    client.write('cookie_response', { key, value: cookies.get(key) })
  })
  client.on('ping', p => client.write('pong', { id: p.id }))
  client.on('add_resource_pack', p => {
    say('pack', { url: p.url })
    for (const result of [ACCEPTED, DOWNLOADED, LOADED]) client.write('resource_pack_receive', { uuid: p.uuid, result })
  })
  client.on('transfer', address => {
    say('transfer', address)
    current = connect(address, TRANSFER)
    client.end('transferred')
  })
}

// Whoever gives the input may be killed: then nobody plays on.
const input = readline.createInterface({ input: process.stdin })
input.on('close', () => current.end('the input ended'))
input.on('line', type)

// Commands and chat wait for a world. In another state the library would send
// them as an empty packet 0x00, which ends the connection to the server.
function type (line) {
  if (line === 'quit') current.end('quit')
  else if (line.startsWith('click ')) current.write('custom_click_action', { id: line.slice(6) })
  else if (current.state !== 'play' || typedEarly.length > 0) typedEarly.push(line)
  else if (line.startsWith('tab ')) current.write('tab_complete', { transactionId: 1, text: line.slice(4) })
  else if (line.startsWith('/')) current.write('chat_command', { command: line.slice(1) })
  else current.chat(line)
}
