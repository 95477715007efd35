# For proxybench's -other-files, which replaces the placeholders. Other settings keep Gate's defaults.
config:
  bind: "{listen}"
  onlineMode: {online}
  auth:
    sessionServerUrl: "{session-server}/session/minecraft/hasJoined"
  forwarding:
    mode: velocity
    velocitySecret: "{secret}"
  servers:
    lobby: "{backend}"
  try: [lobby]
  # All bots connect from one address.
  quota:
    connections: {enabled: false}
    logins: {enabled: false}
  # These features download programs or connect to the internet.
  via: {enabled: false}
  bedrock: {enabled: false}
connect: {enabled: false}
