# A patch for the ProxyGroup. Players arrive in the lobby of groups.yaml.
spec:
  routing:
    fallbackGroups: [lobby]
    # A round starts when its server is full. With the default strategy, Spread,
    # players would wait on different servers.
    strategy: Fill
