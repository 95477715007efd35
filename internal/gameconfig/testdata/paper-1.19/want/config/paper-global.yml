# This is the global configuration file for Paper.
_version: 28
proxies:
  bungee-cord:
    online-mode: true
    enabled: false
  proxy-protocol: false
  velocity:
    enabled: true
    online-mode: true
    secret: "for\"war:ding #secret"
timings:
  enabled: true
misc:
  connection-throttle: -1
