proxies: {velocity: {enabled: false, online-mode: true, secret: old}, bungee-cord: {enabled: false}}
misc:
  connection-throttle: -1
