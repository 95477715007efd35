apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: proxygroups.spawnery.cloud
spec:
  group: spawnery.cloud
  names:
    categories:
    - minecraft
    kind: ProxyGroup
    listKind: ProxyGroupList
    plural: proxygroups
    shortNames:
    - mcproxy
    singular: proxygroup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.readyReplicas
      name: Ready
      type: integer
    - jsonPath: .status.address
      name: Address
      type: string
    - jsonPath: .status.connectedPlayers
      name: Players
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ProxyGroup runs the proxies that players log in to.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec is what the owner wants.
            properties:
              config:
                default:
                  playerLimit: 500
                description: |-
                  config is what the proxies show. A change takes effect at once and
                  restarts nothing, but for the names of ConfigMaps, which are part of the
                  pods: those are replaced one at a time.
                minProperties: 1
                properties:
                  commands:
                    default:
                    - server
                    - send
                    - glist
                    - hub
                    - lobby
                    description: |-
                      commands are the names that the proxies take of what players type: server,
                      send, glist, hub and lobby. One that is left out belongs to the servers, as
                      every other name but cloud does; with an empty list all of them do. A change
                      takes effect at once, and players see it in their completions on the next
                      server. Default: all five.
                    items:
                      description: ProxyCommand is the name of a command of the proxies.
                      enum:
                      - server
                      - send
                      - glist
                      - hub
                      - lobby
                      type: string
                    maxItems: 5
                    type: array
                    x-kubernetes-list-type: set
                  enforcePlayerLimit:
                    default: false
                    description: |-
                      enforcePlayerLimit refuses logins while playerLimit players are online,
                      network-wide, but for players with the permission spawnery.join.limit.
                      Proxies learn of each other's players with a delay of about a second, and
                      that many joins too many may get in. Nobody is kicked. Default: false.
                    type: boolean
                  favicon:
                    description: |-
                      favicon is the picture beside this network in a client's server list: a key
                      of a ConfigMap that holds a PNG of 64 by 64 pixels and at most 16 KiB. The
                      proxies mount the ConfigMap, and show an edit within about a minute. One that
                      is missing or no such picture is not shown, and ConfigApplied says why; it
                      keeps no proxy from starting. Another name replaces the proxies, one at a
                      time; another key does not. Default: none.
                    properties:
                      key:
                        description: |-
                          key of the ConfigMap whose value is the picture itself, as
                          kubectl create configmap --from-file writes it.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      name:
                        description: name of a ConfigMap in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                  maxHeld:
                    default: 200
                    description: |-
                      maxHeld is how many players one proxy holds for routing.holdSeconds;
                      further ones without a place are refused at once. Default: 200.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  messages:
                    description: |-
                      messages names a ConfigMap of this network's own words for what the proxies
                      say to players, who read them in the language of their game. The proxies mount
                      the ConfigMap, and use an edit within about a minute. Words that cannot be used
                      are left out, and ConfigApplied says why. Another name replaces the proxies,
                      one at a time. Default: the built-in messages, which are English, and which
                      resource packs may translate.
                    properties:
                      fallbackLocale:
                        default: en_us
                        description: |-
                          fallbackLocale is the locale whose words are for players for whose language
                          there are none, and for whoever is sent away before their language is known.
                          Where it has none either, they read the built-in English. Default: en_us.
                        maxLength: 16
                        minLength: 2
                        pattern: ^[a-z]{2,8}(_[a-z0-9]{2,8})?$
                        type: string
                      name:
                        description: |-
                          name of a ConfigMap in the same namespace. Each of its keys is a locale as the
                          game writes it, and .yaml or .json, such as de_de.yaml or de.json, and holds
                          the words of any number of messages in that language.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  motd:
                    description: |-
                      motd is the text in a client's server list, in a subset of MiniMessage:
                      colours such as <gold> or <#ffaa00>, <bold>, <italic>, <underlined>,
                      <strikethrough>, <obfuscated> and their short forms, <newline>, <reset>,
                      closing tags, and \< for a <. Other tags are shown as they are.
                      Default: the Network's name.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  playerLimit:
                    default: 500
                    description: |-
                      playerLimit is the number of players that the server list shows as the
                      maximum, network-wide. Nobody is refused because of it unless
                      enforcePlayerLimit is set. Default: 500.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  protocols:
                    description: |-
                      protocols names a ConfigMap with rows of packet ids, for patch releases of the
                      game that this release does not know. A row for a later version is left out,
                      because its login differs. Each key holds one row, or a list of them, in the
                      form of the built-in table. A row for a version that is built in replaces that
                      one. The proxies mount the ConfigMap, and take an edit over within about a
                      minute, for players who join then. A bad row is left out, and ConfigApplied says
                      why. Another name replaces the proxies, one at a time.
                      Default: the built-in table alone.
                    properties:
                      name:
                        description: name of an object in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  proxyProtocol:
                    description: |-
                      proxyProtocol lets load balancers say whose connection they pass on, so
                      that servers, bans and limits see players' addresses. Default: nobody
                      speaks for others.
                    properties:
                      trustedCIDRs:
                        description: |-
                          trustedCIDRs are the addresses of load balancers in front of the proxies, as
                          ranges. Connections from there must begin with a header of version 1 or 2,
                          whose address is the player's; a connection from anywhere else that begins
                          with one is closed.
                        items:
                          maxLength: 43
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: trustedCIDRs must be ranges of addresses such
                              as 10.0.0.0/8
                            rule: isCIDR(self)
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                    required:
                    - trustedCIDRs
                    type: object
                  rateLimits:
                    description: |-
                      rateLimits bound how often one address may log in or ask for the server
                      list, before anybody is authenticated and, with proxyProtocol, by the
                      player's address. Default: 1 login a second after 20, 10 requests of the
                      server list a second after 50, nobody exempt.
                    minProperties: 1
                    properties:
                      exemptCIDRs:
                        description: |-
                          exemptCIDRs are ranges of addresses that no rate holds for, such as those of
                          a school, a LAN party, a monitor or bots of a test. Default: none.
                        items:
                          maxLength: 43
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: exemptCIDRs must be ranges of addresses such
                              as 10.0.0.0/8
                            rule: isCIDR(self)
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                      loginBurst:
                        default: 20
                        description: 'loginBurst is how many logins of an address
                          are taken at once. Default: 20.'
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      loginsPerSecond:
                        default: 1
                        description: |-
                          loginsPerSecond is how many logins an address gets back each second, after
                          loginBurst of them. Further ones are refused with a message that says when
                          to try again; nobody who is in is affected. Default: 1.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      statusBurst:
                        default: 50
                        description: |-
                          statusBurst is how many requests of the server list an address may make at
                          once. Default: 50.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      statusPerSecond:
                        default: 10
                        description: |-
                          statusPerSecond is how many requests of the server list an address gets back
                          each second, after statusBurst of them. Further ones are closed unanswered.
                          Default: 10.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                    type: object
                  sessionServerLimits:
                    description: |-
                      sessionServerLimits ration the logins of online mode at each proxy, because
                      the session server locks out an address that asks too often. A change takes
                      effect with the next login. Default: 60 at once, and 60 more each minute.
                    minProperties: 1
                    properties:
                      burst:
                        default: 60
                        description: 'burst is how many requests a proxy may make
                          at once. Default: 60.'
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      requestsPerMinute:
                        default: 60
                        description: |-
                          requestsPerMinute is how many requests a proxy gets back each minute, after
                          burst of them. Default: 60.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                    type: object
                type: object
              drain:
                description: drain bounds how long a proxy that must go waits for
                  its players.
                minProperties: 1
                properties:
                  timeoutSeconds:
                    description: |-
                      timeoutSeconds is how long a proxy that must go waits for its players,
                      in seconds; whoever is left is disconnected. Default: 300 if they are sent
                      to another proxy (update.transfer), 3600 if they are not.
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                type: object
              expose:
                description: expose says how players reach the proxies.
                properties:
                  clusterIP:
                    description: clusterIP describes the way in that the owner provides.
                    properties:
                      address:
                        description: |-
                          address is what players type: host or host:port. It is shown in the
                          status; nothing is opened at it.
                        maxLength: 259
                        minLength: 1
                        pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:[1-9][0-9]{0,4})?$
                        type: string
                    required:
                    - address
                    type: object
                  hostPort:
                    description: hostPort describes the port on the nodes that run
                      a proxy.
                    properties:
                      port:
                        description: |-
                          port on the node of each proxy. Another one replaces the proxies, one at a
                          time.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    required:
                    - port
                    type: object
                  loadBalancer:
                    description: |-
                      loadBalancer describes the load balancer that is asked for. Default: the
                      cluster's own, which keeps the players' addresses.
                    minProperties: 1
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations of the Service, for what makes load balancers. One that is
                          taken out here is taken off the Service. Default: none.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: an annotation has a qualified name as its key,
                            and a value of at most 1024 characters
                          rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 1024)
                        - message: annotations of spawnery.cloud are not an owner's
                            to set
                          rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                      externalTrafficPolicy:
                        default: Local
                        description: |-
                          externalTrafficPolicy is Local or Cluster. Local keeps the players'
                          addresses and sends nobody over a node without a proxy; Cluster hides the
                          addresses behind the nodes'. Default: Local.
                        enum:
                        - Local
                        - Cluster
                        type: string
                      loadBalancerClass:
                        description: |-
                          loadBalancerClass chooses among several makers of load balancers. Immutable
                          while the type is LoadBalancer. Default: the cluster's own.
                        maxLength: 317
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                        type: string
                    type: object
                  nodePort:
                    description: nodePort describes the port on the nodes.
                    properties:
                      externalTrafficPolicy:
                        default: Local
                        description: |-
                          externalTrafficPolicy is Local or Cluster. Local keeps the players'
                          addresses and answers only on nodes that run a proxy; Cluster answers
                          everywhere and hides the addresses behind the nodes'. Default: Local.
                        enum:
                        - Local
                        - Cluster
                        type: string
                      port:
                        description: port on every node, within the cluster's range
                          of node ports.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    required:
                    - port
                    type: object
                  type:
                    description: |-
                      type is ClusterIP, NodePort, LoadBalancer or HostPort. The block of the
                      same name is required, with LoadBalancer optional; the others are forbidden.
                      Another type moves nobody who is in, but for HostPort, whose port is part
                      of the pods: they are replaced one at a time.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    - HostPort
                    type: string
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: clusterIP is required with type ClusterIP and forbidden
                    with any other
                  rule: has(self.clusterIP) == (self.type == 'ClusterIP')
                - message: nodePort is required with type NodePort and forbidden with
                    any other
                  rule: has(self.nodePort) == (self.type == 'NodePort')
                - message: hostPort is required with type HostPort and forbidden with
                    any other
                  rule: has(self.hostPort) == (self.type == 'HostPort')
                - message: loadBalancer is forbidden with any type but LoadBalancer
                  rule: '!has(self.loadBalancer) || self.type == ''LoadBalancer'''
                - message: loadBalancer.loadBalancerClass is immutable while the type
                    is LoadBalancer
                  rule: 'self.type != ''LoadBalancer'' || oldSelf.type != ''LoadBalancer''
                    || (has(self.loadBalancer) && has(self.loadBalancer.loadBalancerClass)
                    ? self.loadBalancer.loadBalancerClass : ''-'') == (has(oldSelf.loadBalancer)
                    && has(oldSelf.loadBalancer.loadBalancerClass) ? oldSelf.loadBalancer.loadBalancerClass
                    : ''-'')'
              image:
                description: 'image of the proxy. Default: the operator''s own image,
                  which holds one.'
                maxLength: 512
                minLength: 1
                type: string
              networkRef:
                description: networkRef names the Network this group belongs to. Immutable.
                properties:
                  name:
                    description: name of a Network in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: networkRef is immutable
                  rule: self == oldSelf
              replicas:
                default: 1
                description: 'replicas is the number of proxies. Default: 1.'
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              resources:
                description: |-
                  resources of the proxy container. Default: those of the Network's
                  defaults.
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: string
                        request:
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    type: object
                type: object
              routing:
                description: routing says where players go.
                properties:
                  fallbackGroups:
                    description: |-
                      fallbackGroups are ServerGroups, in the order in which they are tried
                      for a first join and for anyone who must leave a server. A group that does
                      not exist is passed over, and named in the condition Accepted.
                    items:
                      maxLength: 40
                      minLength: 1
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  forcedHosts:
                    description: |-
                      forcedHosts send players who connect to a host to groups of its own, which
                      are tried before the fallback groups, for a first join only. The host itself
                      wins over a wildcard, the longest wildcard over shorter ones. A group that
                      does not exist is passed over, and named in the condition Accepted. Default:
                      none.
                    items:
                      description: ForcedHost sends players who connect to a host
                        to groups of its own.
                      properties:
                        groups:
                          description: groups are ServerGroups, in the order in which
                            they are tried.
                          items:
                            maxLength: 40
                            minLength: 1
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        host:
                          description: |-
                            host is what a player's client connects to: a DNS name or an IPv4 address,
                            or *. and a DNS name for every name below that one. With an SRV record
                            clients say its target, not what was typed. Compared without port, without
                            what mods append, and with IDN in ASCII.
                          maxLength: 253
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: host must be a DNS name in lower case without
                              a port, such as play.example.org, or *. and one
                            rule: self.matches(r'^([*][.])?[0-9\p{Ll}\p{Lo}]([-0-9\p{Ll}\p{Lo}\p{M}]*[0-9\p{Ll}\p{Lo}\p{M}])?([.][0-9\p{Ll}\p{Lo}]([-0-9\p{Ll}\p{Lo}\p{M}]*[0-9\p{Ll}\p{Lo}\p{M}])?)*$')
                      required:
                      - groups
                      - host
                      type: object
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - host
                    x-kubernetes-list-type: map
                  holdSeconds:
                    default: 120
                    description: |-
                      holdSeconds is how long a player for whom no server has a seat waits
                      for one, in seconds. 0 refuses at once. Default: 120.
                    format: int32
                    maximum: 3600
                    minimum: 0
                    type: integer
                  strategy:
                    default: Spread
                    description: |-
                      strategy chooses among the servers of a group. Spread takes the one
                      with the fewest players, network-wide. Fill takes the one with the most
                      that still has a free playable seat, so that other servers empty and an
                      ephemeral group needs fewer. A change takes effect with the next player.
                      Default: Spread.
                    enum:
                    - Spread
                    - Fill
                    type: string
                required:
                - fallbackGroups
                type: object
              scheduling:
                description: |-
                  scheduling says where proxies may run. Default: that of the Network's
                  defaults.
                properties:
                  affinity:
                    description: |-
                      affinity attracts pods to nodes or to other pods, or keeps them apart.
                      Default: none.
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: 'nodeSelector lists labels that a node must carry.
                      Default: none.'
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: |-
                      priorityClassName names the PriorityClass of the pods. Default: the
                      cluster's own default.
                    maxLength: 253
                    minLength: 1
                    type: string
                  tolerations:
                    description: 'tolerations lists the taints that do not keep a
                      pod away. Default: none.'
                    items:
                      properties:
                        effect:
                          type: string
                        key:
                          type: string
                        operator:
                          type: string
                        tolerationSeconds:
                          format: int64
                          type: integer
                        value:
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpreadConstraints:
                    description: |-
                      topologySpreadConstraints spread the pods over zones or nodes.
                      Default: none.
                    items:
                      properties:
                        labelSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          format: int32
                          type: integer
                        minDomains:
                          format: int32
                          type: integer
                        nodeAffinityPolicy:
                          type: string
                        nodeTaintsPolicy:
                          type: string
                        topologyKey:
                          type: string
                        whenUnsatisfiable:
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              update:
                description: |-
                  update says what becomes of the players of a proxy that must go: because
                  the group's spec or its number changed, or its node leaves. A change takes
                  effect at once and restarts nothing.
                minProperties: 1
                properties:
                  transfer:
                    description: |-
                      transfer is Enabled or Disabled. Enabled has their clients connect to
                      another proxy of the group by themselves, as soon as one takes players;
                      nobody logs in again, and they come back to the server they were on.
                      Disabled waits until they have left. Default: Enabled with an expose.type of
                      LoadBalancer and ClusterIP, Disabled with NodePort and HostPort, where the
                      same address may be the same proxy.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  transferAddress:
                    description: |-
                      transferAddress is where clients are sent: host or host:port, with port
                      25565 if none is given. Also those go there that have to connect anew
                      because a server refused them late. Default: to the host and port that each
                      came by.
                    maxLength: 259
                    minLength: 1
                    pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?$
                    type: string
                  transfersPerSecond:
                    description: |-
                      transfersPerSecond is how many players a proxy sends on each second. Each of
                      them joins their server anew, which sends them its world again. Default: 50.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  withdrawSeconds:
                    description: |-
                      withdrawSeconds is how long a proxy has been out of service, in seconds,
                      before it sends the first player on. Load balancers that notice later lead
                      players back to it. Default: 15.
                    format: int32
                    maximum: 300
                    minimum: 0
                    type: integer
                type: object
            required:
            - expose
            - networkRef
            - routing
            type: object
          status:
            description: status is what the operator last saw.
            minProperties: 1
            properties:
              address:
                description: address is what players type. Absent while nothing answers
                  there.
                maxLength: 259
                minLength: 1
                type: string
              conditions:
                description: |-
                  conditions are Accepted, Available, Progressing, Degraded, NodeDraining,
                  ClientAddressHidden and ConfigApplied.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              connectedPlayers:
                description: connectedPlayers is the number of players connected to
                  these proxies.
                format: int32
                minimum: 0
                type: integer
              phase:
                description: phase sums the conditions up in one word.
                enum:
                - Pending
                - Ready
                - Degraded
                type: string
              readyReplicas:
                description: readyReplicas is the number of proxies that let players
                  in.
                format: int32
                minimum: 0
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must be a DNS label of at most 40 characters that begins
            with a letter
          rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
status:
  acceptedNames:
    kind: ""
    plural: ""
  conditions: null
  storedVersions: null
