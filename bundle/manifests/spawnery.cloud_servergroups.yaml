apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: servergroups.spawnery.cloud
spec:
  group: spawnery.cloud
  names:
    categories:
    - minecraft
    kind: ServerGroup
    listKind: ServerGroupList
    plural: servergroups
    shortNames:
    - mcgroup
    singular: servergroup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.readyReplicas
      name: Ready
      type: integer
    - jsonPath: .status.replicas
      name: Replicas
      type: integer
    - jsonPath: .status.onlinePlayers
      name: Players
      type: integer
    - jsonPath: .status.freeSlots
      name: Free Slots
      type: integer
    - jsonPath: .status.boostedReplicas
      name: Boosted
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ServerGroup runs servers that all do the same: a lobby, a minigame, or the
          numbered worlds of a survival server.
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
              configOverlay:
                description: |-
                  configOverlay lays files over the prepared ones before the game starts,
                  with ${SPAWNERY_SERVER}, ${SPAWNERY_GROUP}, ${SPAWNERY_ORDINAL} and, for
                  names in server.overlayEnv, ${env:NAME} replaced; $${ stands for ${. Keys
                  that the operator sets are refused. Of two files at one path the later is
                  laid over the earlier. An edit of a ConfigMap reaches servers that start
                  after it. Default: none.
                items:
                  description: ConfigOverlay lays files of a ConfigMap over those
                    of the data directory.
                  properties:
                    configMap:
                      description: |-
                        configMap names the ConfigMap. One that is missing keeps servers from
                        starting.
                      properties:
                        name:
                          description: name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    items:
                      description: items are the files to take from it.
                      items:
                        description: ConfigOverlayItem is one file of a ConfigOverlay.
                        properties:
                          key:
                            description: |-
                              key of the ConfigMap that holds the file. One that is missing keeps
                              servers from starting.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[-._a-zA-Z0-9]+$
                            type: string
                          path:
                            description: |-
                              path of the file in the server's data directory, such as
                              plugins/Greeter/config.yml. Files ending in .properties, .yml, .yaml,
                              .toml and .json are merged key by key, lists replaced; all others are
                              replaced whole.
                            maxLength: 255
                            minLength: 1
                            pattern: ^[^/]+(/[^/]+)*$
                            type: string
                            x-kubernetes-validations:
                            - message: path must not contain . or .. as a part
                              rule: '!self.split(''/'').exists(part, part == ''..''
                                || part == ''.'')'
                            - message: 'eula.txt belongs to the operator: use server.acceptEula'
                              rule: self != 'eula.txt'
                            - message: names with .spawnery- belong to the operator
                              rule: '!self.contains(''.spawnery-'')'
                          unknownKeys:
                            default: Refuse
                            description: |-
                              unknownKeys is Refuse or Allow: what becomes of a key that this release
                              knows from no version of server.properties, of Paper's
                              config/paper-global.yml or of config/FabricProxy-Lite.toml. With Refuse, a
                              likely typing error stops the start, and any other key is written with a
                              warning in the pod's log. Allow writes every key. Default: Refuse.
                            enum:
                            - Refuse
                            - Allow
                            type: string
                        required:
                        - key
                        - path
                        type: object
                      maxItems: 64
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - configMap
                  - items
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              displayName:
                description: 'displayName is what players read. Default: the group''s
                  name.'
                maxLength: 64
                minLength: 1
                type: string
              drain:
                default:
                  timeoutSeconds: 60
                description: drain bounds how long a server that must go waits for
                  its players.
                minProperties: 1
                properties:
                  timeoutSeconds:
                    default: 60
                    description: |-
                      timeoutSeconds is how long a server that must go has its players moved
                      before whoever is left is disconnected with it, in seconds. Read anew
                      all the time: it can be raised before a drain. Default: 60.
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                type: object
              enforcePlayableSlots:
                default: false
                description: |-
                  enforcePlayableSlots makes the playable seats of a server a door: once
                  they are taken a further login is refused, also of who asks for this very
                  server, up to maxPlayers for players with the permission
                  spawnery.join.full.<group> alone. Those take no playable seat at the door.
                  Read at runtime; nobody is kicked when it changes. Default: false.
                type: boolean
              env:
                description: |-
                  env are variables of the game container. Names beginning SPAWNERY_ and
                  names that the operator sets are refused. Default: none.
                items:
                  description: EnvVar is one environment variable of the game container.
                  properties:
                    name:
                      description: |-
                        name of the variable. Names that the operator sets are refused, with
                        the field to use instead.
                      maxLength: 128
                      minLength: 1
                      pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                      type: string
                    value:
                      description: 'value is the variable''s value. Default: the empty
                        string.'
                      maxLength: 4096
                      minLength: 0
                      type: string
                    valueFrom:
                      description: |-
                        valueFrom takes the value from a Secret or a ConfigMap when the pod
                        starts. A later change reaches servers started after it.
                      properties:
                        configMapKeyRef:
                          description: configMapKeyRef names a key of a ConfigMap.
                          properties:
                            key:
                              description: key whose value is taken. A missing key
                                keeps the pod from starting.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: name of an object in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - key
                          - name
                          type: object
                        secretKeyRef:
                          description: secretKeyRef names a key of a Secret.
                          properties:
                            key:
                              description: key whose value is taken. A missing key
                                keeps the pod from starting.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: name of an object in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - key
                          - name
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of secretKeyRef and configMapKeyRef is
                          required
                        rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: names beginning SPAWNERY_ belong to the operator
                    rule: '!self.name.startsWith(''SPAWNERY_'')'
                  - message: 'names beginning MANAGEMENT_SERVER_ belong to the operator:
                      its agent uses the management protocol; spec.server.managementServer
                      turns it off'
                    rule: '!self.name.startsWith(''MANAGEMENT_SERVER_'')'
                  - messageExpression: 'self.name + '' is not yours to set: '' + {''EULA'':
                      ''use server.acceptEula'', ''SERVER_PORT'': ''use server.port'',
                      ''SERVER_IP'': ''a server listens on every address of its pod'',
                      ''ONLINE_MODE'': ''use onlineMode of the Network'', ''MAX_PLAYERS'':
                      ''use maxPlayers'', ''ENABLE_STATUS'': ''the agent asks for
                      the status'', ''STOP_DURATION'': ''use terminationGracePeriodSeconds'',
                      ''ENABLE_AUTOPAUSE'': ''use scaling'', ''ENABLE_AUTOSTOP'':
                      ''use scaling'', ''PREVENT_PROXY_CONNECTIONS'': ''players come
                      through proxies'', ''ACCEPTS_TRANSFERS'': ''players come through
                      proxies'', ''NETWORK_COMPRESSION_THRESHOLD'': ''proxies and
                      servers share one'', ''PAPER_VELOCITY_SECRET'': ''use forwardingSecretRef
                      of the Network''}[self.name]'
                    rule: '!(self.name in [''EULA'', ''SERVER_PORT'', ''SERVER_IP'',
                      ''ONLINE_MODE'', ''MAX_PLAYERS'', ''ENABLE_STATUS'', ''STOP_DURATION'',
                      ''ENABLE_AUTOPAUSE'', ''ENABLE_AUTOSTOP'', ''PREVENT_PROXY_CONNECTIONS'',
                      ''ACCEPTS_TRANSFERS'', ''NETWORK_COMPRESSION_THRESHOLD'', ''PAPER_VELOCITY_SECRET''])'
                  - message: value and valueFrom exclude each other
                    rule: '!(has(self.value) && has(self.valueFrom))'
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              failedRetentionSeconds:
                default: 3600
                description: |-
                  failedRetentionSeconds is how long a failed server is kept for
                  diagnosis, in seconds; a persistent one holds its ordinal that long.
                  Default: 3600.
                format: int32
                maximum: 604800
                minimum: 0
                type: integer
              image:
                description: image of the game.
                maxLength: 512
                minLength: 1
                type: string
              joinPermission:
                description: |-
                  joinPermission says who may join this group, at a proxy's choice and when
                  sent there by name. It is a permission of the Network's permissions, which
                  proxies ask when a player comes; who is on a server stays. Read at runtime.
                  Default: everybody may.
                properties:
                  mode:
                    description: |-
                      mode is Required or DenyOnly. Required lets in who was granted the
                      permission, DenyOnly everybody who was not denied it. In offline mode a
                      grant counts only where its group has trustOfflineNames.
                    enum:
                    - Required
                    - DenyOnly
                    type: string
                  node:
                    description: 'node is the permission. Default: spawnery.join.<group>.'
                    maxLength: 128
                    minLength: 1
                    pattern: ^[a-z0-9_-]+(\.[a-z0-9_-]+)*$
                    type: string
                required:
                - mode
                type: object
              maxPlayers:
                description: maxPlayers is the number of players that a server lets
                  in.
                format: int32
                maximum: 100000
                minimum: 1
                type: integer
              mounts:
                description: |-
                  mounts are Secrets and ConfigMaps in the game container, read-only.
                  Default: none.
                items:
                  description: Mount puts a Secret or a ConfigMap into the game container,
                    read-only.
                  properties:
                    configMap:
                      description: configMap names the ConfigMap to mount.
                      properties:
                        name:
                          description: name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    mountPath:
                      description: |-
                        mountPath is where the content appears, an absolute path. It is never
                        the server's data directory, nor one above it.
                      maxLength: 255
                      minLength: 2
                      pattern: ^(/[^/:]+)+$
                      type: string
                    secret:
                      description: secret names the Secret to mount.
                      properties:
                        name:
                          description: name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    subPath:
                      description: |-
                        subPath mounts this one key as a file at mountPath; a later change of
                        it is seen by servers started after it. Default: every key, as files in
                        a directory at mountPath.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[-._a-zA-Z0-9]+$
                      type: string
                  required:
                  - mountPath
                  type: object
                  x-kubernetes-validations:
                  - message: exactly one of secret and configMap is required
                    rule: has(self.secret) != has(self.configMap)
                  - message: /spawnery and everything below it belongs to the operator
                    rule: self.mountPath != '/spawnery' && !self.mountPath.startsWith('/spawnery/')
                  - message: mountPath must not contain . or .. as a part
                    rule: '!self.mountPath.split(''/'').exists(part, part == ''..''
                      || part == ''.'')'
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - mountPath
                x-kubernetes-list-type: map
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
              playableSlots:
                description: |-
                  playableSlots is how many of a server's seats count as capacity; what a
                  plugin sets on a server comes first. Default: maxPlayers.
                format: int32
                maximum: 100000
                minimum: 1
                type: integer
              ports:
                description: |-
                  ports of the game container beside the game's own, for voice chat, votes,
                  maps, metrics. The policy of the group opens them; no Service leads to
                  them. Default: none.
                items:
                  description: ServerPort is a port of the game container beside the
                    game's own.
                  properties:
                    from:
                      default: Cluster
                      description: |-
                        from is Cluster or Anywhere: every pod of the cluster may reach the port,
                        or everybody. Read at runtime. Default: Cluster.
                      enum:
                      - Cluster
                      - Anywhere
                      type: string
                    name:
                      description: name of the port, by which others can select it.
                      maxLength: 15
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: name of a port has lower case letters, digits and
                          single dashes between them, and at least one letter
                        rule: self.matches('^[a-z0-9]+(-[a-z0-9]+)*$') && self.matches('[a-z]')
                      - message: the names minecraft and agent belong to the operator
                        rule: '!(self in [''minecraft'', ''agent''])'
                    port:
                      description: port is its number.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    protocol:
                      default: TCP
                      description: 'protocol is TCP or UDP. Default: TCP.'
                      enum:
                      - TCP
                      - UDP
                      type: string
                  required:
                  - name
                  - port
                  type: object
                  x-kubernetes-validations:
                  - message: ports 9357, 9358, 25585 and 25586 belong to the operator's
                      agent
                    rule: self.protocol != 'TCP' || !(self.port in [9357, 9358, 25585,
                      25586])
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: every port is given once with the same protocol
                  rule: self.all(one, self.exists_one(other, other.port == one.port
                    && other.protocol == one.protocol))
              replicas:
                description: |-
                  replicas is the number of servers of a Persistent group; required
                  there, forbidden for Ephemeral. Lowering it takes the highest ordinal
                  away, whoever is on it, by an ordinary drain; its claim stays.
                format: int32
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: |-
                  resources of the game container. Default: those of the Network's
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
              scaling:
                description: |-
                  scaling sizes an Ephemeral group; required there, forbidden for
                  Persistent.
                properties:
                  consolidation:
                    default: Disabled
                    description: |-
                      consolidation is Disabled or Enabled. Players that are spread over all
                      servers keep every one occupied, so that none ever empties. Enabled
                      retires one server after another, the emptiest whose players the others
                      can take with spareSlots still free, each once that has held for
                      scaleDownStabilizationSeconds. Its players stay until they leave.
                      Default: Disabled.
                    enum:
                    - Disabled
                    - Enabled
                    type: string
                  maxReplicas:
                    description: |-
                      maxReplicas is the most servers the group ever has, those not counted
                      that take nobody new and go when their players have left. It binds
                      against demand, boosts and changeovers alike.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReplicas:
                    description: |-
                      minReplicas is the number of servers that stand ready with nobody
                      online. Live boosts add to it, and a pin takes its place.
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                  scaleDownStabilizationSeconds:
                    default: 300
                    description: |-
                      scaleDownStabilizationSeconds is how long a server must have been empty
                      before it is removed, in seconds. Default: 300.
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  spareSlots:
                    description: |-
                      spareSlots is the number of free seats kept ready at all times: how
                      many people may join between two passes without meeting a full network.
                    format: int32
                    maximum: 1000000
                    minimum: 0
                    type: integer
                required:
                - maxReplicas
                - minReplicas
                - spareSlots
                type: object
                x-kubernetes-validations:
                - message: minReplicas must not exceed maxReplicas
                  rule: self.minReplicas <= self.maxReplicas
              scheduling:
                description: |-
                  scheduling says where servers may run. Default: that of the Network's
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
              server:
                default:
                  flavor: Paper
                description: server says how the game container is run.
                minProperties: 1
                properties:
                  acceptEula:
                    default: false
                    description: |-
                      acceptEula accepts Minecraft's end user licence agreement
                      (https://aka.ms/MinecraftEULA) in the owner's name. Without it only an
                      image that accepts for itself starts. Default: false.
                    type: boolean
                  dataDir:
                    default: /data
                    description: |-
                      dataDir is the directory the game runs in, an absolute path; the world
                      is kept there. Default: /data.
                    maxLength: 255
                    minLength: 2
                    pattern: ^(/[^/:]+)+$
                    type: string
                    x-kubernetes-validations:
                    - message: /spawnery and everything below it belongs to the operator
                      rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                    - message: dataDir must not contain . or .. as a part
                      rule: '!self.split(''/'').exists(part, part == ''..'' || part
                        == ''.'')'
                  flavor:
                    default: Paper
                    description: |-
                      flavor is Paper, Vanilla, Fabric or Custom: which files the agent prepares
                      before the game starts. Paper also covers what descends from it, such as
                      Purpur and Folia; Fabric needs the mod FabricProxy-Lite; Custom gets
                      server.properties and nothing else, and is for Forge, NeoForge and
                      whatever brings its own settings of forwarding. Default: Paper.
                    enum:
                    - Paper
                    - Vanilla
                    - Fabric
                    - Custom
                    type: string
                  forwarding:
                    default: Velocity
                    description: |-
                      forwarding is Velocity or None. Velocity takes a player's identity from
                      the proxy; None lets the server believe any name, and is what Vanilla
                      demands. Default: Velocity.
                    enum:
                    - Velocity
                    - None
                    type: string
                  managementServer:
                    description: |-
                      managementServer is Enabled or Disabled. The agent uses the management
                      server of Minecraft 1.21.9 and later to count players, save the world and
                      stop the game. With Disabled it counts by server list ping, and the game
                      must save and stop on SIGTERM. Use Disabled for Folia. A change replaces
                      the servers. Default: Enabled.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  overlayEnv:
                    description: |-
                      overlayEnv names variables of env whose values may stand in the files of
                      configOverlay, as ${env:NAME}. What such a value takes from another
                      variable by $(NAME) must be listed too. Default: none.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  port:
                    default: 25565
                    description: 'port the game listens on. Default: 25565.'
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: ports 9357 and 9358 belong to the operator's agent
                      rule: self != 9357 && self != 9358
                  properties:
                    additionalProperties:
                      type: string
                    description: |-
                      properties are merged into server.properties. Keys that the operator
                      sets are refused. Default: none.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: a property has a key of at most 64 and a value of at
                        most 1024 characters
                      rule: self.all(key, key.size() <= 64 && self[key].size() <=
                        1024)
                    - message: server-port, server-ip, online-mode, max-players, enable-status,
                        prevent-proxy-connections, accepts-transfers, network-compression-threshold
                        and management-server-* belong to the operator
                      rule: self.all(key, !(key in ['server-port', 'server-ip', 'online-mode',
                        'max-players', 'enable-status', 'prevent-proxy-connections',
                        'accepts-transfers', 'network-compression-threshold']) &&
                        !key.startsWith('management-server-'))
                  template:
                    description: |-
                      template are layers of files that are copied into the data directory
                      before the game's settings are written: plugins, maps, what the image
                      has baked in. Of a file that several layers have the last layer's is
                      taken. A change replaces the servers. Default: none.
                    items:
                      description: |-
                        TemplateLayer is a tree of files that is copied into the data directory before
                        a server starts.
                      properties:
                        fromGameImage:
                          description: |-
                            fromGameImage is a directory of the game's own image, an absolute path;
                            also what the data directory hides there. Needs no program in the image.
                          maxLength: 255
                          minLength: 2
                          pattern: ^(/[^/]+)+$
                          type: string
                          x-kubernetes-validations:
                          - message: fromGameImage must not contain . or .. as a part
                            rule: '!self.split(''/'').exists(part, part == ''..''
                              || part == ''.'')'
                          - message: /proc, /sys, /dev and /spawnery are no part of
                              the game's image
                            rule: '!self.matches(''^/(proc|sys|dev|spawnery)(/|$)'')'
                        image:
                          description: |-
                            image holds the files; it needs no program. It is named by digest, so
                            that every server gets the same, and pulled with the pull secrets of the
                            game's. Needs Kubernetes 1.35, nodes included.
                          maxLength: 512
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: image of a layer must be named by its digest,
                              as in registry.example.org/plugins@sha256:<64 digits>
                            rule: self.matches('^[^@ ]+@sha256:[a-f0-9]{64}$')
                        mode:
                          description: |-
                            mode is IfMissing or Always, file by file. IfMissing leaves alone what is
                            there already, so that an edit survives a restart; Always replaces it.
                            Neither deletes anything. Default: IfMissing for Persistent, Always for
                            Ephemeral.
                          enum:
                          - IfMissing
                          - Always
                          type: string
                        path:
                          description: |-
                            path of the directory in the image or claim whose content is copied, an
                            absolute path there. Default: all of it.
                          maxLength: 255
                          minLength: 2
                          pattern: ^(/[^/]+)+$
                          type: string
                          x-kubernetes-validations:
                          - message: path must not contain . or .. as a part
                            rule: '!self.split(''/'').exists(part, part == ''..''
                              || part == ''.'')'
                        persistentVolumeClaim:
                          description: |-
                            persistentVolumeClaim names a claim with the files, in the same
                            namespace; it is mounted read-only, and must be one that every node of
                            the group's can mount. Never a claim of the group's own worlds.
                          properties:
                            name:
                              description: name of an object in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: path is only allowed with image and persistentVolumeClaim;
                          fromGameImage is a path itself
                        rule: '!has(self.path) || !has(self.fromGameImage)'
                      - message: exactly one of the fields in [image fromGameImage
                          persistentVolumeClaim] must be set
                        rule: (has(self.image)?1:0)+(has(self.fromGameImage)?1:0)+(has(self.persistentVolumeClaim)?1:0)
                          == 1
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  user:
                    description: |-
                      user that game and agent run as. Default: that of the Network's
                      defaults.
                    properties:
                      fsGroup:
                        description: |-
                          fsGroup is the numeric group that owns the volumes. Default with policy
                          Fixed: 1000.
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      gid:
                        description: 'gid is the numeric primary group. Default with
                          policy Fixed: 1000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      policy:
                        default: Fixed
                        description: |-
                          policy is Fixed or Namespace. Fixed sets uid, gid and fsGroup on every
                          container alike; Namespace sets none of them, and the cluster chooses
                          from the namespace's range. Default: Fixed.
                        enum:
                        - Fixed
                        - Namespace
                        type: string
                      uid:
                        description: 'uid is the numeric user. Default with policy
                          Fixed: 1000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                    x-kubernetes-validations:
                    - message: uid, gid and fsGroup are only allowed with policy Fixed
                      rule: self.policy == 'Fixed' || !(has(self.uid) || has(self.gid)
                        || has(self.fsGroup))
                type: object
                x-kubernetes-validations:
                - message: forwarding must be None with flavor Vanilla
                  rule: self.flavor != 'Vanilla' || self.forwarding == 'None'
              startupDeadlineSeconds:
                description: |-
                  startupDeadlineSeconds is how long a server may take to let players in
                  before it counts as failed, in seconds. Large modpacks need 240 to 540.
                  Default: the manager's --startup-deadline, 300.
                format: int32
                maximum: 604800
                minimum: 1
                type: integer
              storage:
                description: |-
                  storage describes the claim of each server of a Persistent group;
                  required there, forbidden for Ephemeral. The operator never deletes a
                  claim.
                properties:
                  accessModes:
                    default:
                    - ReadWriteOnce
                    description: 'accessModes of new claims. Immutable. Default: ReadWriteOnce.'
                    items:
                      description: AccessMode is a way to mount a world.
                      enum:
                      - ReadWriteOnce
                      - ReadWriteMany
                      - ReadWriteOncePod
                      type: string
                    maxItems: 3
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: accessModes is immutable
                      rule: self == oldSelf
                  annotations:
                    additionalProperties:
                      type: string
                    description: |-
                      annotations are copied to claims when they are made, for what reads
                      claims: provisioners, autoresizers, backups. A change reaches claims made
                      after it; those there are stay as they are. Default: none.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: an annotation has a qualified name as its key, and
                        a value of at most 1024 characters
                      rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                        && self[key].size() <= 1024)
                    - message: annotations of kubernetes.io, k8s.io and spawnery.cloud
                        are not an owner's to set
                      rule: '!self.exists(key, key.matches(''^([^/]*[.])?(kubernetes[.]io|k8s[.]io|spawnery[.]cloud)/''))'
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size of each claim. It may grow, where the storage class allows it, and
                      never shrinks.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: size must be greater than zero
                      rule: quantity(string(self)).isGreaterThan(quantity('0'))
                    - message: size must not shrink
                      rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        >= 0
                  storageClassName:
                    description: |-
                      storageClassName names the StorageClass of new claims. Immutable, set
                      or unset. Default: the cluster's default class.
                    maxLength: 253
                    minLength: 0
                    type: string
                required:
                - size
                type: object
                x-kubernetes-validations:
                - message: storageClassName is immutable
                  rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                    && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
              terminationGracePeriodSeconds:
                default: 60
                description: |-
                  terminationGracePeriodSeconds is how long a stopping server has to save
                  its world before it is killed, in seconds. Default: 60.
                format: int32
                maximum: 604800
                minimum: 1
                type: integer
              type:
                description: |-
                  type is Ephemeral or Persistent. Ephemeral servers are interchangeable,
                  lose their world with their pod and are sized by free seats; Persistent
                  ones have an ordinal and a claim of their own. Immutable.
                enum:
                - Ephemeral
                - Persistent
                type: string
                x-kubernetes-validations:
                - message: type is immutable
                  rule: self == oldSelf
              update:
                description: |-
                  update says how servers of an Ephemeral group are replaced when its spec
                  changes; forbidden for Persistent. Default: RollingUpdate, one at a time,
                  and no server is ever forced to go.
                minProperties: 1
                properties:
                  maxStaleSeconds:
                    default: 0
                    description: |-
                      maxStaleSeconds is how long a server that is retired because of an update
                      or a pin keeps its players, in seconds, before they are moved as in any
                      drain. 0: as long as they stay. Must be 0 with strategy WhenEmpty.
                      Default: 0.
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  maxUnavailable:
                    default: 1
                    description: |-
                      maxUnavailable is how many servers may be on their way out at once
                      because of an update. Default: 1.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minAvailable:
                    description: |-
                      minAvailable is the number of servers that players can join and that an
                      update leaves at least; less than scaling.maxReplicas. Default: none.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  strategy:
                    default: RollingUpdate
                    description: |-
                      strategy is RollingUpdate or WhenEmpty. RollingUpdate retires servers of
                      the old spec: they take nobody new, and their players stay until they
                      leave. WhenEmpty waits until a server is empty. Default: RollingUpdate.
                    enum:
                    - RollingUpdate
                    - WhenEmpty
                    type: string
                type: object
                x-kubernetes-validations:
                - message: maxStaleSeconds must be 0 with strategy WhenEmpty
                  rule: self.strategy != 'WhenEmpty' || self.maxStaleSeconds == 0
            required:
            - image
            - maxPlayers
            - networkRef
            - type
            type: object
            x-kubernetes-validations:
            - message: playableSlots must not exceed maxPlayers
              rule: '!has(self.playableSlots) || self.playableSlots <= self.maxPlayers'
            - message: scaling is required for type Ephemeral and forbidden for Persistent
              rule: has(self.scaling) == (self.type == 'Ephemeral')
            - message: replicas is required for type Persistent and forbidden for
                Ephemeral
              rule: has(self.replicas) == (self.type == 'Persistent')
            - message: storage is required for type Persistent and forbidden for Ephemeral
              rule: has(self.storage) == (self.type == 'Persistent')
            - message: update is only allowed for type Ephemeral
              rule: '!has(self.update) || self.type == ''Ephemeral'''
            - message: update.minAvailable must be less than scaling.maxReplicas
              rule: '!has(self.update) || !has(self.update.minAvailable) || !has(self.scaling)
                || self.update.minAvailable < self.scaling.maxReplicas'
            - message: server.port is the game's own and needs no entry in ports
              rule: '!has(self.ports) || !self.ports.exists(one, one.protocol == ''TCP''
                && one.port == self.server.port)'
            - message: a mount must not cover server.dataDir
              rule: '!has(self.mounts) || self.mounts.all(mount, mount.mountPath !=
                self.server.dataDir && !self.server.dataDir.startsWith(mount.mountPath
                + ''/''))'
            - message: server.overlayEnv must name variables of env
              rule: '!has(self.server.overlayEnv) || self.server.overlayEnv.all(name,
                has(self.env) && self.env.exists(variable, variable.name == name))'
            - message: 'env names beginning FABRIC_PROXY_SECRET belong to the operator
                with flavor Fabric: use forwardingSecretRef of the Network'
              rule: self.server.flavor != 'Fabric' || self.server.forwarding != 'Velocity'
                || !has(self.env) || !self.env.exists(variable, variable.name.startsWith('FABRIC_PROXY_SECRET'))
          status:
            description: status is what the operator last saw.
            minProperties: 1
            properties:
              boostedReplicas:
                description: |-
                  boostedReplicas is the sum of the live boosts of mode Add, also where the
                  ceiling holds servers back; 0 while the group is pinned.
                format: int32
                minimum: 0
                type: integer
              conditions:
                description: |-
                  conditions are Accepted, Available, Progressing, BackingOff, Degraded,
                  NodeDraining, for an Ephemeral group ScalingLimited, and for a Persistent
                  one StorageResize.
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
              consecutiveFailures:
                description: |-
                  consecutiveFailures is the number of failed starts since the last
                  success.
                format: int32
                minimum: 0
                type: integer
              firstRegisteredAt:
                description: |-
                  firstRegisteredAt is when a server of this group was first registered
                  with the proxies. Never cleared.
                format: date-time
                type: string
              freeSlots:
                description: |-
                  freeSlots is the number of free seats that a proxy could send somebody
                  to; the scaler compares it with spareSlots.
                format: int32
                minimum: 0
                type: integer
              lastDecision:
                description: |-
                  lastDecision is what the scaler last decided, in numbers, and why.
                  Written when it changes.
                maxLength: 1024
                minLength: 1
                type: string
              lastFailureAt:
                description: lastFailureAt is the time of the last failed start, from
                  the first on.
                format: date-time
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec this
                  status follows.
                format: int64
                minimum: 0
                type: integer
              observedRetry:
                description: |-
                  observedRetry is the last value of the annotation spawnery.cloud/retry
                  that started over after failures, its first 253 characters.
                maxLength: 253
                minLength: 1
                type: string
              onlinePlayers:
                description: onlinePlayers is the number of players on all servers
                  together.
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
              pinnedReplicas:
                description: |-
                  pinnedReplicas is the number that the newest live boost of mode Exact
                  holds an Ephemeral group at, as it is written there. Absent: the group is
                  not pinned.
                format: int32
                minimum: 0
                type: integer
              pinnedUntil:
                description: |-
                  pinnedUntil is when that boost expires. Absent: the group is not pinned,
                  or its pin has no end.
                format: date-time
                type: string
              readyReplicas:
                description: readyReplicas is the number of servers that let players
                  in.
                format: int32
                minimum: 0
                type: integer
              replicas:
                description: replicas is the number of servers.
                format: int32
                minimum: 0
                type: integer
              updatedReplicas:
                description: updatedReplicas is the number of servers made from the
                  present spec.
                format: int32
                minimum: 0
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must be a DNS label of at most 40 characters
          rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
        - message: a layer must not be a claim of the group's own worlds
          rule: self.spec.type != 'Persistent' || !has(self.spec.server.template)
            || !self.spec.server.template.exists(layer, has(layer.persistentVolumeClaim)
            && layer.persistentVolumeClaim.name.endsWith('-data') && layer.persistentVolumeClaim.name.startsWith(self.metadata.name
            + '-') && layer.persistentVolumeClaim.name.substring(self.metadata.name.size()
            + 1).matches('^[0-9]+-data$'))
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
