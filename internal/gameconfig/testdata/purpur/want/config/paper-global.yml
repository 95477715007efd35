_version: 31
proxies:
  velocity:
    enabled: true
    online-mode: true
    secret: "for\"war:ding #secret"
  bungee-cord:
    enabled: false
misc:
  connection-throttle: -1
