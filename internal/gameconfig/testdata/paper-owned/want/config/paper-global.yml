# This is the global configuration file for Paper.
_version: 31
anticheat:
  obfuscation:
    items:
      hide-itemmeta: false # keep
proxies:
  bungee-cord:
    online-mode: true
    enabled: false
  # we forward
  velocity:
    enabled: true # by hand
    online-mode: true
    secret: "for\"war:ding #secret"
  proxy-protocol: false
messages:
  kick:
    connection-throttle: "Connection throttled! Please wait before reconnecting."
misc:
  connection-throttle: -1
