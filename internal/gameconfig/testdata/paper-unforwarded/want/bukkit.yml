settings:
  connection-throttle: -1
