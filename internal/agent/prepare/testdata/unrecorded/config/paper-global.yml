proxies:
  velocity:
    enabled: true
    online-mode: true
    secret: "hunter2"
