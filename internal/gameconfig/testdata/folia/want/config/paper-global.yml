_version: 31
chunk-system:
  io-threads: -1
threaded-regions:
  grid-exponent: 4 # sections of 16 chunks
  scheduler: EDF
  threads: 6
proxies:
  velocity:
    enabled: true
    online-mode: true
    secret: "for\"war:ding #secret"
  bungee-cord:
    enabled: false
misc:
  connection-throttle: -1
