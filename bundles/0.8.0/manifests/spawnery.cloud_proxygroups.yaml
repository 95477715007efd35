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
        description: |-
          ProxyGroup runs the proxies that players connect to. The proxies authenticate players and route
          them to servers.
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
            description: spec is the desired state of the ProxyGroup.
            properties:
              config:
                default:
                  playerLimit: 500
                description: |-
                  config configures the server list entry, messages, limits and commands of the proxies.
                  Changes take effect without a restart, except that changing the name of a ConfigMap replaces
                  the proxies.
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
                      commands lists the chat commands that the proxies handle: server, send, glist, hub and lobby.
                      The proxies always handle /cloud, and pass all other commands to the player's server. An
                      empty list disables all five. A change takes effect immediately, but a player's tab
                      completion is updated only when the player next switches servers. Defaults to all five.
                    items:
                      description: ProxyCommand is the name of a chat command that
                        the proxies handle.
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
                      enforcePlayerLimit refuses logins while playerLimit players are online on the network.
                      Players with the permission spawnery.join.limit are exempt. The proxies share their counts
                      with a delay of about a second, so a burst of logins can exceed the limit. Connected players
                      are never kicked. Defaults to false.
                    type: boolean
                  favicon:
                    description: |-
                      favicon selects the ConfigMap key with the icon for the client's server list. The icon must
                      be a PNG of 64 by 64 pixels and at most 16 KiB. Edits take effect within about a minute. If
                      the icon is missing or invalid, the proxies run without it and the ConfigApplied condition
                      reports why. Changing name replaces the proxies, but changing key does not.
                    properties:
                      key:
                        description: |-
                          key is the ConfigMap key that holds the PNG file, as written by kubectl create configmap
                          --from-file.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      name:
                        description: name is the name of a ConfigMap in the same namespace.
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
                      maxHeld is the maximum number of players who may wait for a seat at each proxy (see
                      routing.holdSeconds). Further players without a seat are refused immediately. Defaults to
                      200.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  messages:
                    description: |-
                      messages names a ConfigMap with custom texts and translations for the messages that proxies
                      show to players. Edits take effect within about a minute. Invalid texts are ignored and
                      reported in the ConfigApplied condition. Changing name replaces the proxies. If
                      unset, the built-in English messages are used, which resource packs can translate.
                    properties:
                      fallbackLocale:
                        default: en_us
                        description: |-
                          fallbackLocale is the locale to use when a message has no translation in the player's
                          language, or when that language is not known yet. If this locale has no translation either,
                          the built-in English text is used. Defaults to en_us.
                        maxLength: 16
                        minLength: 2
                        pattern: ^[a-z]{2,8}(_[a-z0-9]{2,8})?$
                        type: string
                      name:
                        description: |-
                          name is the name of a ConfigMap in the same namespace. Each key is a Minecraft locale
                          followed by .yaml or .json, such as de_de.yaml or de.json. Its value holds the translations
                          of any number of messages.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  motd:
                    description: |-
                      motd is the text shown in the client's server list. It supports a subset of MiniMessage:
                      colours such as <gold> or <#ffaa00>, <gradient>, <rainbow>, <bold>, <italic>, <underlined>,
                      <strikethrough>, <obfuscated> and their short and negated forms, <newline>, <reset>, closing
                      tags, and \< for a literal <. The ConfigApplied condition reports other tags. Defaults to the
                      name of the Network.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  playerLimit:
                    default: 500
                    description: |-
                      playerLimit is the maximum number of players that the server list shows for the whole
                      network. It only limits logins if enforcePlayerLimit is true. Defaults to 500.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  protocols:
                    description: |-
                      protocols names a ConfigMap with packet IDs for Minecraft releases that this operator release
                      does not know. kubectl spawnery add-version writes it. Each key holds a row or a list of rows in the
                      format of the built-in table. A row replaces the built-in row of the same version. Invalid rows, and
                      rows with a packet format that the proxy does not implement, are ignored and reported in the
                      ConfigApplied condition. Edits apply to new connections within about a minute. Changing name
                      replaces the proxies. If unset, only the built-in table is used.
                    properties:
                      name:
                        description: name is the name of an object in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  proxyProtocol:
                    description: |-
                      proxyProtocol accepts PROXY protocol headers from load balancers, so that servers, bans and
                      rate limits see the players' real IP addresses. If unset, the PROXY protocol is disabled.
                    properties:
                      trustedCIDRs:
                        description: |-
                          trustedCIDRs are the IP address ranges of the load balancers in front of the proxies.
                          Connections from these ranges must start with a PROXY protocol header of version 1 or 2,
                          which holds the player's address. Other connections are closed if they send such a header.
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
                      rateLimits limit the logins and server list requests of each IP address, before
                      authentication. With proxyProtocol, they apply to the player's real address. The default is 1
                      login per second with a burst of 20, and 10 server list requests per second with a burst of
                      50.
                    minProperties: 1
                    properties:
                      exemptCIDRs:
                        description: |-
                          exemptCIDRs are IP address ranges that are not rate limited, such as those of a school, a LAN
                          party, a monitoring system or test bots.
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
                        description: loginBurst is the number of logins allowed from
                          one address at once. Defaults to 20.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      loginsPerSecond:
                        default: 1
                        description: |-
                          loginsPerSecond is the sustained rate of logins allowed from one address after loginBurst is
                          used up. Further logins are refused with a message that states when to try again. Connected
                          players are not affected. Defaults to 1.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      statusBurst:
                        default: 50
                        description: |-
                          statusBurst is the number of server list requests allowed from one address at once. Defaults
                          to 50.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      statusPerSecond:
                        default: 10
                        description: |-
                          statusPerSecond is the sustained rate of server list requests allowed from one address after
                          statusBurst is used up. Further requests are closed without a response. Defaults to 10.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                    type: object
                  sessionServerLimits:
                    description: |-
                      sessionServerLimits limit the rate of online mode logins at each proxy, because the session
                      server blocks addresses that send too many requests. A change applies from the next login.
                      The default is 60 requests per minute with a burst of 60.
                    minProperties: 1
                    properties:
                      burst:
                        default: 60
                        description: burst is the number of requests that one proxy
                          may send at once. Defaults to 60.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      requestsPerMinute:
                        default: 60
                        description: |-
                          requestsPerMinute is the sustained rate of requests from one proxy after burst is used up.
                          Defaults to 60.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                    type: object
                type: object
              drain:
                description: drain limits how long a proxy waits for its players before
                  it is deleted.
                minProperties: 1
                properties:
                  timeoutSeconds:
                    description: |-
                      timeoutSeconds is the number of seconds that a draining proxy waits for its players to leave.
                      The remaining players are then disconnected. If update.transfer is Enabled, players in a running
                      round are transferred when it ends, or shortly before this time. Defaults to 3600.
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                type: object
              expose:
                description: expose defines how players reach the proxies.
                properties:
                  clusterIP:
                    description: |-
                      clusterIP configures the type ClusterIP. With this type, you route the players' traffic to
                      the Service yourself.
                    properties:
                      address:
                        description: |-
                          address is the address that players connect to, as host or host:port. The operator only
                          copies it to status.address, and does not listen on it.
                        maxLength: 259
                        minLength: 1
                        pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:[1-9][0-9]{0,4})?$
                        type: string
                    required:
                    - address
                    type: object
                  hostPort:
                    description: hostPort configures the type HostPort, which opens
                      a port on each node that runs a proxy.
                    properties:
                      port:
                        description: |-
                          port is the port to open on the node of each proxy. Changing it replaces the proxies one at a
                          time.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    required:
                    - port
                    type: object
                  ipFamilyPolicy:
                    description: |-
                      ipFamilyPolicy is the IP family policy of the Service: SingleStack, PreferDualStack or
                      RequireDualStack. A change keeps the Service's primary address and does not restart pods. If
                      unset, a new Service is SingleStack and an existing Service keeps its policy.
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  loadBalancer:
                    description: |-
                      loadBalancer configures the type LoadBalancer. If unset, the cluster's default load balancer
                      is used with the traffic policy Local.
                    minProperties: 1
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations are added to the Service, for example to configure the load balancer. Removing an
                          entry also removes it from the Service.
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
                          externalTrafficPolicy is Local or Cluster. Local preserves the players' IP addresses and uses
                          only nodes that run a proxy. With Cluster, the proxies see node addresses. Defaults to Local.
                        enum:
                        - Local
                        - Cluster
                        type: string
                      loadBalancerClass:
                        description: |-
                          loadBalancerClass selects the load balancer implementation. It is immutable while the type is
                          LoadBalancer. If unset, the cluster's default implementation is used.
                        maxLength: 317
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                        type: string
                    type: object
                  nodePort:
                    description: nodePort configures the type NodePort, which opens
                      a port on every node.
                    properties:
                      externalTrafficPolicy:
                        default: Local
                        description: |-
                          externalTrafficPolicy is Local or Cluster. Local preserves the players' IP addresses, but
                          only nodes that run a proxy accept connections. With Cluster, every node accepts connections,
                          but the proxies see node addresses. Defaults to Local.
                        enum:
                        - Local
                        - Cluster
                        type: string
                      port:
                        description: port is the port to open on every node. It must
                          be in the cluster's node port range.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    required:
                    - port
                    type: object
                  type:
                    description: |-
                      type is ClusterIP, NodePort, LoadBalancer or HostPort. Set only the field that matches the
                      type. That field is required, except for loadBalancer. Changing the type does not move
                      connected players. The exception is a change to or from HostPort, which replaces the proxies.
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
                description: |-
                  image is the container image of the proxies. Defaults to the operator's image, which includes
                  the proxy.
                maxLength: 512
                minLength: 1
                type: string
              networkRef:
                description: networkRef names the Network that this group belongs
                  to. It is immutable.
                properties:
                  name:
                    description: name is the name of a Network in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: networkRef is immutable
                  rule: self == oldSelf
              podMetadata:
                description: |-
                  podMetadata holds labels and annotations for the pods. A change replaces the proxies one at a
                  time.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: |-
                      annotations are added to each pod. Keys in the domain spawnery.cloud are rejected. Annotations
                      that select an AppArmor or seccomp profile, or that the operator uses to protect players from node
                      autoscalers, are also rejected.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: an annotation has a qualified name as its key, and
                        a value of at most 4096 characters
                      rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                        && self[key].size() <= 4096)
                    - message: annotations of spawnery.cloud belong to the operator
                      rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                    - message: cluster-autoscaler.kubernetes.io/safe-to-evict and
                        karpenter.sh/do-not-disrupt belong to the operator, which
                        sets them while a pod has players
                      rule: '!(''cluster-autoscaler.kubernetes.io/safe-to-evict''
                        in self) && !(''karpenter.sh/do-not-disrupt'' in self)'
                    - message: annotations must not select an AppArmor or seccomp
                        profile
                      rule: '!self.exists(key, key.matches(''^[^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/''))'
                  labels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                      type: string
                    description: labels are added to each pod. Keys in the domain
                      spawnery.cloud are rejected.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the key of a label must be a qualified name, such as
                        example.org/team
                      rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                    - message: labels of spawnery.cloud belong to the operator
                      rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                type: object
              replicas:
                default: 1
                description: replicas is the desired number of proxies. It is ignored
                  if scaling is set. Defaults to 1.
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              resources:
                description: |-
                  resources are the compute resources of the proxy container. Defaults to the Network's
                  defaults.resources.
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
                description: routing defines which servers the proxies send players
                  to.
                properties:
                  allowedGroups:
                    description: |-
                      allowedGroups limits the proxies to these groups. Players on these proxies cannot join or see any
                      other group. If you remove a group from the list, its current players stay until they move or are
                      transferred. A change takes effect without a restart. The RoutesAllowed condition names unknown
                      groups, and routes to groups outside the list. If unset, all groups are allowed.
                    items:
                      maxLength: 40
                      minLength: 1
                      type: string
                    maxItems: 256
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  fallbackGroups:
                    description: |-
                      fallbackGroups names the ServerGroups to try, in order, when a player joins the network or
                      must leave a server. A group that does not exist is skipped and reported in the Accepted
                      condition.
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
                      forcedHosts route players by the host name that they connect to. When a player joins the
                      network, the groups of the matching host are tried before fallbackGroups. An exact match
                      takes precedence over wildcards, and a longer wildcard over a shorter wildcard. A group that
                      does not exist is skipped and reported in the Accepted condition.
                    items:
                      description: ForcedHost routes players who connect to a host
                        name to specific groups.
                      properties:
                        groups:
                          description: groups names the ServerGroups to try, in order.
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
                            host is the DNS name or IPv4 address that the client connects to. A wildcard such as
                            *.example.org matches all subdomains. With an SRV record, clients send the record's target
                            instead of the name that the player typed. Matching ignores the port and any suffix added by
                            mods, and compares international names in their ASCII form.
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
                      holdSeconds is the number of seconds that a player may wait at the proxy when no server has a
                      free seat. It also limits the wait for a sleeping group. With 0, the player is refused
                      immediately. Defaults to 120.
                    format: int32
                    maximum: 3600
                    minimum: 0
                    type: integer
                  refuseUnknownHosts:
                    description: |-
                      refuseUnknownHosts refuses logins and server list requests whose host name does not match an entry
                      of forcedHosts. Connected players are not affected. The field has no effect with spec.upstream.
                    type: boolean
                  strategy:
                    default: Spread
                    description: |-
                      strategy selects how a proxy picks a server within a group. Spread picks the server with the
                      fewest players, counted across all proxies. Fill picks the fullest server that has a free playable
                      seat, so that an Ephemeral group needs fewer servers. Adaptive spreads players over the servers
                      that are expected to keep running, and lets the others become empty. A change applies from the
                      next join. A ServerGroup's routingStrategy overrides it for that group. Defaults to Spread.
                    enum:
                    - Spread
                    - Fill
                    - Adaptive
                    type: string
                required:
                - fallbackGroups
                type: object
              scaling:
                description: |-
                  scaling adjusts the number of proxies to the player count. Scaling down does not disconnect
                  players. If unset, spec.replicas applies.
                properties:
                  maxReplicas:
                    description: maxReplicas is the largest number of proxies. A rollout
                      with transfers temporarily doubles them, and any other adds
                      one.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReplicas:
                    default: 1
                    description: |-
                      minReplicas is the smallest number of proxies. The group is available while at least this many
                      proxies are ready. Defaults to 1.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  playersPerProxy:
                    description: |-
                      playersPerProxy is the average number of players above which the group adds a proxy. It is
                      not a limit, and no proxy refuses a player because of it.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  scaleDownStabilizationSeconds:
                    default: 300
                    description: |-
                      scaleDownStabilizationSeconds is how long the group must have more proxies than it needs before it
                      scales down. For a scale-down, the capacity of a proxy is 90% of playersPerProxy. Defaults to 300.
                    format: int32
                    maximum: 86400
                    minimum: 10
                    type: integer
                required:
                - maxReplicas
                - playersPerProxy
                type: object
                x-kubernetes-validations:
                - message: minReplicas must not exceed maxReplicas
                  rule: self.minReplicas <= self.maxReplicas
              scheduling:
                description: |-
                  scheduling constrains the nodes on which the proxies run. Defaults to the Network's
                  defaults.scheduling.
                properties:
                  affinity:
                    description: affinity holds the node affinity, pod affinity and
                      pod anti-affinity rules of the pods.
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
                    description: nodeSelector lists the labels that a node must have
                      to run the pods.
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: |-
                      priorityClassName is the name of the pods' PriorityClass. If unset, the cluster's default
                      applies.
                    maxLength: 253
                    minLength: 1
                    type: string
                  tolerations:
                    description: tolerations lists the node taints that the pods tolerate.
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
                    description: topologySpreadConstraints control how the pods are
                      spread across zones or nodes.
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
                  update defines what happens to the players of a proxy that is removed by a rollout, a
                  scale-down or a node drain. Changes take effect without a restart.
                minProperties: 1
                properties:
                  minReadySeconds:
                    description: |-
                      minReadySeconds is how long a new proxy must be ready before it replaces another proxy or gets
                      transferred players. Set it to at least the time that your load balancer needs to start routing
                      to the proxy. Defaults to 0.
                    format: int32
                    maximum: 3600
                    minimum: 0
                    type: integer
                  transfer:
                    description: |-
                      transfer is Enabled or Disabled. With Enabled, clients reconnect automatically as soon as
                      another proxy of the group is ready. Players do not authenticate again, and return to the
                      same server. With Disabled, the proxy waits for its players to leave. Defaults to Enabled if
                      expose.type is LoadBalancer or ClusterIP. Defaults to Disabled for NodePort and HostPort,
                      where the address may lead back to the same proxy.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  transferAddress:
                    description: |-
                      transferAddress is the host or host:port that transferred clients connect to. The port
                      defaults to 25565. The address is also used when a client must reconnect because a server
                      refused it late in the join. If unset, each client reconnects to the host and port that it
                      used before.
                    maxLength: 259
                    minLength: 1
                    pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?$
                    type: string
                  transfersPerSecond:
                    description: |-
                      transfersPerSecond is the number of players that each proxy transfers per second. Each
                      transferred player rejoins their server, which must send them the world again. Defaults to
                      50.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  withdrawSeconds:
                    description: |-
                      withdrawSeconds is the number of seconds between marking a proxy as not ready and
                      transferring its first player. Set it to at least the time that your load balancer needs to
                      stop routing to the proxy. Defaults to 15.
                    format: int32
                    maximum: 300
                    minimum: 0
                    type: integer
                type: object
              upstream:
                description: |-
                  upstream puts the group behind a Velocity proxy with modern forwarding. The proxies then take each
                  player's name, UUID, skin and address from Velocity, and refuse all other logins. Instead of
                  transferring a player, they let Velocity reconnect the player to the next entry of its try list.
                  This field can only be set when the group is created. If unset, players connect directly.
                properties:
                  entries:
                    description: |-
                      entries expose groups to Velocity as separate servers. Each entry gets a port on the proxies and
                      on the Service. Players then switch to a listed group through Velocity. A change does not restart
                      proxies. The EntriesReady condition reports problems.
                    items:
                      description: UpstreamEntry is one line in the table "servers"
                        of velocity.toml.
                      properties:
                        group:
                          description: group names the ServerGroup or ExternalServer
                            that players join through this entry's port.
                          maxLength: 40
                          minLength: 1
                          type: string
                        name:
                          description: name is the server's name in velocity.toml,
                            in lower case.
                          maxLength: 40
                          minLength: 1
                          pattern: ^[a-z0-9][a-z0-9_-]*$
                          type: string
                          x-kubernetes-validations:
                          - message: 'the names try and network-N are needed for Velocity''s
                              failover: choose another name'
                            rule: '!self.matches(''^(try|network-[0-9]+)$'')'
                        port:
                          description: port is the TCP port that Velocity connects
                            to for this entry.
                          format: int32
                          maximum: 65535
                          minimum: 1024
                          type: integer
                          x-kubernetes-validations:
                          - message: 'the proxies use the ports 25565 and 8080 themselves:
                              choose another port, such as 25601'
                            rule: self != 25565 && self != 8080
                      required:
                      - group
                      - name
                      - port
                      type: object
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: each entry needs a port of its own, because only the
                        port tells which entry Velocity chose
                      rule: self.all(a, self.exists_one(b, a.port == b.port))
                  secretRef:
                    description: |-
                      secretRef names the Secret that holds Velocity's forwarding secret in the key "secret". It
                      must differ from the Network's forwarding secret, which every server knows. The value of the
                      optional key "previous" is accepted too. Edits take effect within about a minute. Changing
                      name replaces the proxies.
                    properties:
                      name:
                        description: name is the name of an object in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  trustedCIDRs:
                    description: |-
                      trustedCIDRs are the IP address ranges that Velocity connects from. Logins and server list
                      requests from other addresses are refused. A change applies from the next connection.
                    items:
                      maxLength: 43
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: trustedCIDRs must be ranges of addresses such as
                          10.0.0.0/8
                        rule: isCIDR(self)
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                required:
                - secretRef
                - trustedCIDRs
                type: object
            required:
            - expose
            - networkRef
            - routing
            type: object
            x-kubernetes-validations:
            - message: 'upstream cannot be added or removed, because the old and the
                new proxies would share one Service: create a second ProxyGroup'
              rule: has(self.upstream) == has(oldSelf.upstream)
            - message: 'config.proxyProtocol cannot be combined with upstream: enable
                haproxy-protocol in Velocity, which forwards the addresses of players'
              rule: '!has(self.upstream) || !has(self.config.proxyProtocol)'
            - message: config.sessionServerLimits cannot be combined with upstream,
                because Velocity calls the session server
              rule: '!has(self.upstream) || !has(self.config.sessionServerLimits)'
            - message: update.transferAddress cannot be combined with upstream, because
                Velocity reconnects players to an entry of its try list
              rule: '!has(self.upstream) || !has(self.update) || !has(self.update.transferAddress)'
          status:
            description: status is the observed state of the ProxyGroup.
            minProperties: 1
            properties:
              address:
                description: address is the address that players connect to. It is
                  unset while no proxy is reachable.
                maxLength: 259
                minLength: 1
                type: string
              conditions:
                description: |-
                  conditions describe the state of the group. The types are Accepted, Available, Progressing,
                  StartBlocked, Degraded, NodeDraining, ClientAddressHidden, ConfigApplied and LuckPermsConnected.
                  ScalingLimited is present only with spec.scaling, RoutesAllowed with allowedGroups or
                  refuseUnknownHosts, and EntriesReady with spec.upstream.entries. Joinable is present only while it
                  is False. Reconciling and Stalled are present only while they are True.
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
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              connectedPlayers:
                description: connectedPlayers is the number of players connected to
                  the proxies of this group.
                format: int32
                minimum: 0
                type: integer
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status is based on.
                format: int64
                minimum: 0
                type: integer
              phase:
                description: phase summarizes the conditions as Pending, Ready or
                  Degraded.
                enum:
                - Pending
                - Ready
                - Degraded
                type: string
              readyReplicas:
                description: readyReplicas is the number of proxies that accept players.
                format: int32
                minimum: 0
                type: integer
              scaling:
                description: scaling is the latest decision about the number of proxies.
                  It is unset without spec.scaling.
                properties:
                  desiredReplicas:
                    description: desiredReplicas is the number of proxies that the
                      group should run. It overrides spec.replicas.
                    format: int32
                    minimum: 1
                    type: integer
                  message:
                    description: message explains the decision.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  reason:
                    description: |-
                      reason is FollowsPlayers when the player count determines the group's size. The other values
                      explain why a scale-down is delayed: Stabilizing, CountsUnknown, ProxiesChanging or NoEmptyProxy.
                    enum:
                    - FollowsPlayers
                    - Stabilizing
                    - CountsUnknown
                    - ProxiesChanging
                    - NoEmptyProxy
                    type: string
                required:
                - desiredReplicas
                - message
                - reason
                type: object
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
