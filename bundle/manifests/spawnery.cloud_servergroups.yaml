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
    - jsonPath: .status.sleepingReplicas
      name: Sleeping
      priority: 1
      type: integer
    - jsonPath: .status.conditions[?(@.type=="BackedUp")].reason
      name: Backups
      priority: 1
      type: string
    - jsonPath: .status.backup.lastSuccessfulTime
      name: Last Backup
      priority: 1
      type: date
    - jsonPath: .status.conditions[?(@.type=="Joinable")].reason
      name: Unjoinable
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ServerGroup runs a set of identical Minecraft servers, such as lobbies, minigame servers or
          numbered survival worlds.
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
            properties:
              generateName:
                description: See the standard object metadata of Kubernetes.
                maxLength: 253
                type: string
              name:
                description: See the standard object metadata of Kubernetes.
                maxLength: 253
                type: string
            type: object
          spec:
            description: |-
              spec is the desired state of the ServerGroup. Changing image, imagePullPolicy, maxPlayers, server,
              configOverlay, rolloutOnConfigMapChange, ports, command, args, env, envFrom, mounts, volumes,
              volumeMounts, initContainers, sidecars, resources, agentResources, scheduling, podMetadata,
              serviceAccountName or terminationGracePeriodSeconds replaces the servers. An Ephemeral group
              follows the settings in update. A Persistent group drains and recreates one server at a time, and
              keeps each server's claim. Changing an entry of storage.existingClaims replaces only the server of
              its ordinal. All other fields apply to running servers.
            properties:
              agentResources:
                description: |-
                  agentResources are the compute resources of the agent and of the operator's init containers.
                  Set them for a CPU quota or for the QoS class Guaranteed. A memory limit must be at least
                  128Mi. A change replaces the servers. Defaults to the Network's defaults.agentResources.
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
                x-kubernetes-validations:
                - message: 'claims are not allowed: the operator''s containers use
                    no devices'
                  rule: '!has(self.claims)'
                - message: limits.memory must be at least 128Mi
                  rule: '!has(self.limits) || !(''memory'' in self.limits) || quantity(string(self.limits[''memory''])).compareTo(quantity(''128Mi''))
                    >= 0'
              args:
                description: |-
                  args replaces the arguments of the game image. $(NAME) is replaced with the value of a
                  variable.
                items:
                  maxLength: 16384
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              backup:
                description: |-
                  backup defines the backups of the worlds. It is only allowed for a Persistent group. A change does
                  not restart pods.
                properties:
                  beforeImageChange:
                    description: |-
                      beforeImageChange backs up each world before a server starts on it with a different value of
                      spec.image, or of a variable in spec.env that selects the game's version, such as VERSION or TYPE,
                      or that lists mods. A running server is replaced only after its backup has succeeded. If the world
                      cannot be backed up while it runs, the server stops first. Changing only the claim does not trigger
                      a backup. Defaults to true. If the field is set to true, a world whose last image is unknown is
                      backed up too. A world that gets no backup is copied on its claim instead.
                    type: boolean
                  drillSchedule:
                    description: |-
                      drillSchedule is a cron expression with five fields, such as "0 6 * * 0". At that time, each world
                      gets a drill, which verifies the newest snapshot without changing the world. If unset, drills are
                      made only on request.
                    maxLength: 128
                    minLength: 1
                    type: string
                  exclude:
                    description: |-
                      exclude lists restic's patterns for files that are not backed up, such as logs or *.jar. A
                      pattern that starts with a slash is relative to server.dataDir.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  keep:
                    default: 7
                    description: |-
                      keep is the number of most recent snapshots to keep for each world. Older snapshots are removed
                      after a successful backup. The exceptions are the snapshots that keepDaily, keepWeekly and
                      keepMonthly retain, the last three from before an image change, the last of each earlier claim,
                      and the last before the world shrank by more than half. Of the Backup objects that it creates, the
                      operator keeps this many successful and three failed Backups. Defaults to 7.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  keepDaily:
                    description: |-
                      keepDaily is the number of days for which the day's last snapshot and its Backup object are also
                      kept. As with restic's --keep-daily, only days with a snapshot count. If schedule is set, and
                      keepDaily, keepWeekly and keepMonthly are not, it defaults to keep, so that backups on request do not
                      push out the scheduled ones. Otherwise no daily snapshots are kept if it is unset.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  keepMonthly:
                    description: keepMonthly is like keepDaily, for calendar months.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  keepWeekly:
                    description: keepWeekly is like keepDaily, for weeks from Monday
                      to Sunday.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  repository:
                    description: |-
                      repository is the restic repository. The first backup initializes it. Several groups can share
                      one repository.
                    properties:
                      claimName:
                        description: claimName names a PersistentVolumeClaim that
                          holds the repository.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: 'claimName must be the name of a PersistentVolumeClaim:
                            lower case letters, digits, dashes and dots'
                          rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      image:
                        description: |-
                          image is a container image that has restic 0.14 or newer in its PATH. Defaults to a fixed
                          version of restic/restic.
                        maxLength: 512
                        minLength: 1
                        type: string
                      resources:
                        description: resources are the compute resources of restic.
                          Defaults to small requests and no limits.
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
                      secretRef:
                        description: |-
                          secretRef names a Secret whose keys become restic's environment variables. It needs
                          RESTIC_PASSWORD. Unless claimName is set, it also needs RESTIC_REPOSITORY and the credentials of
                          that storage, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. The operator does not read
                          the Secret.
                        properties:
                          name:
                            description: name is the name of an object in the same
                              namespace.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                  schedule:
                    description: |-
                      schedule is a cron expression with five fields, such as "0 4 * * *". At that time, each world gets
                      a Backup. If scheduled times were missed, one backup is made late. A failed backup is retried up
                      to four times. A world that sleeps, is stopped or is no longer included in replicas gets one
                      backup after it stops, and is then skipped. If unset, backups are made only on request.
                    maxLength: 128
                    minLength: 1
                    type: string
                  timeZone:
                    description: |-
                      timeZone is the IANA name of the time zone for schedule, drillSchedule, keepDaily, keepWeekly and
                      keepMonthly. An example is Europe/Berlin. Defaults to UTC.
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - repository
                type: object
              command:
                description: |-
                  command replaces the entrypoint of the game image. $(NAME) is replaced with the value of a
                  variable.
                items:
                  maxLength: 16384
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              configOverlay:
                description: |-
                  configOverlay applies files from ConfigMaps to the data directory before the game starts.
                  Later entries are applied on top of earlier entries. The files may contain
                  ${SPAWNERY_SERVER}, ${SPAWNERY_GROUP}, ${SPAWNERY_ORDINAL}, and ${env:NAME} for variables in
                  server.overlayEnv. Write $${ for a literal ${. Keys that the operator manages are rejected.
                  Edits to a ConfigMap apply only to servers that start later; see rolloutOnConfigMapChange.
                items:
                  description: ConfigOverlay applies files from a ConfigMap to the
                    server's data directory.
                  properties:
                    configMap:
                      description: configMap names the ConfigMap that holds the files.
                        Servers do not start while it is missing.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    items:
                      description: items lists the files to apply.
                      items:
                        description: ConfigOverlayItem maps a ConfigMap key to a file
                          in the data directory.
                        properties:
                          key:
                            description: |-
                              key is the ConfigMap key that holds the file's content. Servers do not start while it is
                              missing.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[-._a-zA-Z0-9]+$
                            type: string
                          path:
                            description: |-
                              path is the file's path relative to the data directory, such as plugins/Greeter/config.yml.
                              Files that end in .properties, .yml, .yaml, .toml or .json are merged key by key, and lists
                              in them are replaced. All other files are replaced completely.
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
                              unknownKeys selects how to handle unknown keys in server.properties, config/paper-global.yml
                              and config/FabricProxy-Lite.toml. With Refuse, a key that looks like a typo stops the server
                              from starting, and other unknown keys are written with a warning in the pod's log. Allow
                              writes all keys. Defaults to Refuse.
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
              deferUpdate:
                description: |-
                  deferUpdate lets each server keep an old spec until its world is empty or asleep. It applies only
                  to a Persistent group. If unset, the servers are recreated without this delay, one at a time.
                properties:
                  maxDelaySeconds:
                    description: |-
                      maxDelaySeconds is how long a server may keep an old spec. It is then drained and recreated, even
                      if it has players. The players are warned in chat first. If unset, there is no limit.
                    format: int32
                    maximum: 2592000
                    minimum: 1
                    type: integer
                  until:
                    description: |-
                      until is Empty or Asleep. With Empty, a server is recreated when it has no players. With Asleep,
                      it keeps running, and gets the new spec when its world next wakes.
                    enum:
                    - Empty
                    - Asleep
                    type: string
                required:
                - until
                type: object
              displayName:
                description: displayName is the name of the group that players see.
                  Defaults to metadata.name.
                maxLength: 64
                minLength: 1
                type: string
              drain:
                default:
                  timeoutSeconds: 60
                description: drain limits how long a server waits for its players
                  to be moved before it is deleted.
                minProperties: 1
                properties:
                  returnSeconds:
                    description: |-
                      returnSeconds is how long players may return to a server. In a Persistent group, players who had to
                      leave a world because it restarted are moved back when it is Ready, unless they have chosen another
                      server. In an Ephemeral group, a player who drops out of a running round returns to it at their
                      next login. If unset, players do not return.
                    format: int32
                    maximum: 3600
                    minimum: 1
                    type: integer
                  timeoutSeconds:
                    default: 60
                    description: |-
                      timeoutSeconds is the number of seconds for which the operator tries to move players off a
                      draining server. The server then stops, which disconnects the remaining players. A change
                      also applies to running servers. Defaults to 60.
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                type: object
              enforcePlayableSlots:
                default: false
                description: |-
                  enforcePlayableSlots refuses logins to a server whose playable seats are taken, even if the player
                  requests that server by name. Players with the permission spawnery.join.full.<group> may still
                  join, up to maxPlayers, and do not count towards this limit. A change applies to running servers
                  and does not kick players. Defaults to false.
                type: boolean
              env:
                description: |-
                  env lists environment variables for the game container. Names that start with SPAWNERY_ and
                  other variables that the operator sets are rejected.
                items:
                  description: EnvVar is an environment variable of the game container.
                  properties:
                    fieldRef:
                      description: fieldRef reads the value from a field of the pod.
                        Set it instead of value and valueFrom.
                      properties:
                        fieldPath:
                          description: |-
                            fieldPath is metadata.name, metadata.namespace, metadata.uid, metadata.labels['KEY'],
                            metadata.annotations['KEY'], spec.nodeName, spec.serviceAccountName, status.hostIP,
                            status.hostIPs, status.podIP or status.podIPs.
                          maxLength: 341
                          minLength: 1
                          pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                          type: string
                      required:
                      - fieldPath
                      type: object
                    name:
                      description: |-
                        name is the name of the variable. The names of variables that the operator sets are rejected.
                        The error then names the field to use instead.
                      maxLength: 128
                      minLength: 1
                      pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                      type: string
                    value:
                      description: value is the value of the variable. Defaults to
                        the empty string.
                      maxLength: 4096
                      minLength: 0
                      type: string
                    valueFrom:
                      description: |-
                        valueFrom reads the value from a Secret or a ConfigMap when the pod starts. Later changes to
                        that object do not affect running servers.
                      properties:
                        configMapKeyRef:
                          description: configMapKeyRef selects a key of a ConfigMap.
                          properties:
                            key:
                              description: key is the key to select. The pod does
                                not start if the key is missing, unless it is optional.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: name is the name of a Secret or ConfigMap
                                in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: optional leaves the variable unset if the
                                object or the key does not exist. Defaults to false.
                              type: boolean
                          required:
                          - key
                          - name
                          type: object
                        secretKeyRef:
                          description: secretKeyRef selects a key of a Secret.
                          properties:
                            key:
                              description: key is the key to select. The pod does
                                not start if the key is missing, unless it is optional.
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: name is the name of a Secret or ConfigMap
                                in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              description: optional leaves the variable unset if the
                                object or the key does not exist. Defaults to false.
                              type: boolean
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
              envFrom:
                description: |-
                  envFrom lists Secrets and ConfigMaps whose keys become variables of the game container. Later
                  entries take precedence, and env takes precedence over all of them. A server fails to start
                  if one of them sets a variable that the operator manages.
                items:
                  description: EnvFromSource turns all keys of a Secret or a ConfigMap
                    into environment variables.
                  properties:
                    configMapRef:
                      description: configMapRef names a ConfigMap.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                        optional:
                          description: optional lets the pod start if the object does
                            not exist. Defaults to false.
                          type: boolean
                      required:
                      - name
                      type: object
                    prefix:
                      description: prefix is put before each key to form the variable's
                        name.
                      maxLength: 64
                      minLength: 1
                      pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                      type: string
                      x-kubernetes-validations:
                      - message: names beginning SPAWNERY_ belong to the operator
                        rule: '!self.startsWith(''SPAWNERY_'')'
                    secretRef:
                      description: secretRef names a Secret.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                        optional:
                          description: optional lets the pod start if the object does
                            not exist. Defaults to false.
                          type: boolean
                      required:
                      - name
                      type: object
                  type: object
                  x-kubernetes-validations:
                  - message: exactly one of the fields in [secretRef configMapRef]
                      must be set
                    rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0) ==
                      1
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              expose:
                description: |-
                  expose makes the operator create the Service <group>-game, through which players join without a
                  proxy. It needs server.authentication: Game. A change does not restart pods.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations are added to the Service.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: an annotation has a qualified name as its key, and
                        a value of at most 1024 characters
                      rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                        && self[key].size() <= 1024)
                    - message: annotations of spawnery.cloud belong to the operator
                      rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                  confirmBypass:
                    description: |-
                      confirmBypass confirms that players who connect directly bypass all JoinRules, cannot wake a
                      sleeping world, and can use any name in offline mode. Unless it is true, the Service does not
                      route traffic while the allowlist is on, the group sets sleep, or the Network is in offline mode.
                    type: boolean
                  externalTrafficPolicy:
                    description: |-
                      externalTrafficPolicy is Local, which preserves the players' IP addresses, or Cluster. Defaults
                      to Local.
                    enum:
                    - Local
                    - Cluster
                    type: string
                  loadBalancerClass:
                    description: |-
                      loadBalancerClass selects the load balancer implementation for the type LoadBalancer. Kubernetes
                      cannot change the class of an existing load balancer. If unset, the cluster's default is used.
                    maxLength: 317
                    minLength: 1
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                    type: string
                  nodePort:
                    description: nodePort is the game's port on every node. If unset,
                      the cluster chooses one.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  port:
                    description: port is the Service's port for the game. Defaults
                      to 25565.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  ports:
                    description: |-
                      ports selects entries of the group's ports to expose at the game's address, such as those of
                      Geyser or voice chat. Each entry must set "from: Anywhere".
                    items:
                      description: ServicePort is a port of a group's Service.
                      properties:
                        name:
                          description: name is the name of an entry in the group's
                            ports.
                          maxLength: 15
                          minLength: 1
                          type: string
                        nodePort:
                          description: |-
                            nodePort is the port to open on every node. It must be in the cluster's node port range. If
                            unset, the cluster chooses one.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        port:
                          description: port is the port number of the Service. Defaults
                            to the number in the group's ports.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  type:
                    description: type is ClusterIP, NodePort or LoadBalancer.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: externalTrafficPolicy and nodePort are only allowed with
                    type NodePort or LoadBalancer
                  rule: self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy)
                    || has(self.nodePort) || has(self.ports) && self.ports.exists(port,
                    has(port.nodePort)))
              failedRetentionSeconds:
                default: 3600
                description: |-
                  failedRetentionSeconds is the number of seconds for which a failed server is kept for diagnosis.
                  In a Persistent group, the server is not replaced during this time, unless you correct the spec,
                  the game is frozen, or a group with spec.sleep retries earlier. An Ephemeral group keeps only the
                  server that failed last. If that server froze, crashed without exiting or missed its startup
                  deadline, it is deleted once its spec is outdated. Defaults to 3600.
                format: int32
                maximum: 604800
                minimum: 0
                type: integer
              image:
                description: image is the container image of the Minecraft server.
                maxLength: 512
                minLength: 1
                type: string
              imagePullPolicy:
                description: imagePullPolicy is Always, IfNotPresent or Never. If
                  unset, Kubernetes chooses by the image's tag.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              initContainers:
                description: |-
                  initContainers run one after another, after server.template is copied and before the
                  operator writes the game's configuration. If one fails, the server fails to start.
                items:
                  description: |-
                    Container is an init container or a sidecar of a server's pod. It runs as the game's user, with no
                    capabilities, and has a ServiceAccount token only if the group sets serviceAccountName. Each field
                    has the same meaning as in a pod spec.
                  properties:
                    args:
                      description: args replaces the image's arguments. $(NAME) is
                        replaced with the value of a variable.
                      items:
                        maxLength: 16384
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    command:
                      description: command replaces the image's entrypoint. $(NAME)
                        is replaced with the value of a variable.
                      items:
                        maxLength: 16384
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    env:
                      description: |-
                        env lists environment variables. They can refer to SPAWNERY_NETWORK, SPAWNERY_GROUP,
                        SPAWNERY_SERVER and, in a Persistent group, SPAWNERY_ORDINAL, which the operator sets.
                      items:
                        description: ContainerEnvVar is an environment variable of
                          an init container or a sidecar.
                        properties:
                          fieldRef:
                            description: fieldRef reads the value from a field of
                              the pod. Set it instead of value and valueFrom.
                            properties:
                              fieldPath:
                                description: |-
                                  fieldPath is metadata.name, metadata.namespace, metadata.uid, metadata.labels['KEY'],
                                  metadata.annotations['KEY'], spec.nodeName, spec.serviceAccountName, status.hostIP,
                                  status.hostIPs, status.podIP or status.podIPs.
                                maxLength: 341
                                minLength: 1
                                pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                                type: string
                            required:
                            - fieldPath
                            type: object
                          name:
                            description: name is the name of the variable. Names that
                              start with SPAWNERY_ are rejected.
                            maxLength: 128
                            minLength: 1
                            pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                            type: string
                          value:
                            description: value is the value of the variable. Defaults
                              to the empty string.
                            maxLength: 4096
                            minLength: 0
                            type: string
                          valueFrom:
                            description: valueFrom reads the value from a Secret or
                              a ConfigMap when the container starts.
                            properties:
                              configMapKeyRef:
                                description: configMapKeyRef selects a key of a ConfigMap.
                                properties:
                                  key:
                                    description: key is the key to select. The pod
                                      does not start if the key is missing, unless
                                      it is optional.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  name:
                                    description: name is the name of a Secret or ConfigMap
                                      in the same namespace.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    description: optional leaves the variable unset
                                      if the object or the key does not exist. Defaults
                                      to false.
                                    type: boolean
                                required:
                                - key
                                - name
                                type: object
                              secretKeyRef:
                                description: secretKeyRef selects a key of a Secret.
                                properties:
                                  key:
                                    description: key is the key to select. The pod
                                      does not start if the key is missing, unless
                                      it is optional.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  name:
                                    description: name is the name of a Secret or ConfigMap
                                      in the same namespace.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    description: optional leaves the variable unset
                                      if the object or the key does not exist. Defaults
                                      to false.
                                    type: boolean
                                required:
                                - key
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: exactly one of secretKeyRef and configMapKeyRef
                                is required
                              rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: names beginning SPAWNERY_ belong to the operator
                          rule: '!self.name.startsWith(''SPAWNERY_'')'
                        - message: value and valueFrom exclude each other
                          rule: '!(has(self.value) && has(self.valueFrom))'
                      maxItems: 64
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    envFrom:
                      description: envFrom lists Secrets and ConfigMaps whose keys
                        become environment variables.
                      items:
                        description: EnvFromSource turns all keys of a Secret or a
                          ConfigMap into environment variables.
                        properties:
                          configMapRef:
                            description: configMapRef names a ConfigMap.
                            properties:
                              name:
                                description: name is the name of an object in the
                                  same namespace.
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: optional lets the pod start if the object
                                  does not exist. Defaults to false.
                                type: boolean
                            required:
                            - name
                            type: object
                          prefix:
                            description: prefix is put before each key to form the
                              variable's name.
                            maxLength: 64
                            minLength: 1
                            pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                            type: string
                            x-kubernetes-validations:
                            - message: names beginning SPAWNERY_ belong to the operator
                              rule: '!self.startsWith(''SPAWNERY_'')'
                          secretRef:
                            description: secretRef names a Secret.
                            properties:
                              name:
                                description: name is the name of an object in the
                                  same namespace.
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: optional lets the pod start if the object
                                  does not exist. Defaults to false.
                                type: boolean
                            required:
                            - name
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: exactly one of the fields in [secretRef configMapRef]
                            must be set
                          rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0)
                            == 1
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    image:
                      description: image is the container image. It is pulled with
                        the same pull secrets as the game image.
                      maxLength: 512
                      minLength: 1
                      type: string
                    imagePullPolicy:
                      description: |-
                        imagePullPolicy is Always, IfNotPresent or Never. If unset, Kubernetes chooses by the image's
                        tag.
                      enum:
                      - Always
                      - IfNotPresent
                      - Never
                      type: string
                    name:
                      description: |-
                        name is the name of the container. The names of the operator's containers, and names that
                        start with spawnery-, are rejected.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the names install, template, prepare, agent, server
                          and spawnery-* belong to the operator
                        rule: '!(self in [''install'', ''template'', ''prepare'',
                          ''agent'', ''server'']) && !self.startsWith(''spawnery-'')'
                    resources:
                      description: resources are the compute resources of the container.
                        The Network's defaults do not apply.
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
                      x-kubernetes-validations:
                      - message: 'claims are not allowed: the pod has no resource
                          claims'
                        rule: '!has(self.claims)'
                    volumeMounts:
                      description: |-
                        volumeMounts lists the volumes to mount. The volume named data holds the server's data
                        directory, which contains the forwarding secret.
                      items:
                        description: VolumeMount mounts a volume in a container. Each
                          field has the same meaning as in a pod spec.
                        properties:
                          mountPath:
                            description: mountPath is the absolute path of the mount
                              in the container.
                            maxLength: 255
                            minLength: 2
                            pattern: ^(/[^/:]+)+$
                            type: string
                            x-kubernetes-validations:
                            - message: /spawnery and everything below it belongs to
                                the operator
                              rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                            - message: mountPath must not contain . or .. as a part
                              rule: '!self.matches(''/[.][.]?(/|$)'')'
                          name:
                            description: name is the name of an entry in the group's
                              volumes, or data for the server's data directory.
                            maxLength: 63
                            minLength: 1
                            type: string
                          readOnly:
                            description: readOnly mounts the volume read-only. Defaults
                              to false.
                            type: boolean
                          subPath:
                            description: |-
                              subPath is the relative path of the file or directory in the volume to mount. Defaults to the
                              volume's root.
                            maxLength: 255
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: subPath must be a relative path without ..
                                as a part
                              rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                          subPathExpr:
                            description: |-
                              subPathExpr is like subPath, but $(NAME) is replaced with the value of a variable. Use
                              $(SPAWNERY_SERVER) to give each server its own directory on a shared claim.
                            maxLength: 255
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: subPathExpr must be a relative path without
                                .. as a part
                              rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                        required:
                        - mountPath
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: at most one of the fields in [subPath subPathExpr]
                            may be set
                          rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0)
                            <= 1
                      maxItems: 32
                      type: array
                      x-kubernetes-list-map-keys:
                      - mountPath
                      x-kubernetes-list-type: map
                    workingDir:
                      description: workingDir is the absolute path of the working
                        directory. Defaults to that of the image.
                      maxLength: 255
                      minLength: 1
                      pattern: ^/
                      type: string
                  required:
                  - image
                  - name
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              joinPermission:
                description: |-
                  joinPermission restricts which players may join this group, whether a proxy picks the server
                  or the player is sent there by name. The proxies check it against the Network's permissions
                  and luckPerms at each join. A change needs no restart and does not affect players who have
                  already joined. If unset, all players may join.
                properties:
                  mode:
                    description: |-
                      mode is Required or DenyOnly. Required admits only players who are granted the permission.
                      DenyOnly admits all players except those who are denied it. In offline mode, a grant applies
                      only if its permission group sets trustOfflineNames.
                    enum:
                    - Required
                    - DenyOnly
                    type: string
                  node:
                    description: node is the permission node to check. Defaults to
                      spawnery.join.<group>.
                    maxLength: 128
                    minLength: 1
                    pattern: ^[a-z0-9_-]+(\.[a-z0-9_-]+)*$
                    type: string
                required:
                - mode
                type: object
              maxPlayers:
                description: maxPlayers is the maximum number of players on each server.
                format: int32
                maximum: 100000
                minimum: 1
                type: integer
              mounts:
                description: mounts lists Secrets and ConfigMaps to mount read-only
                  in the game container.
                items:
                  description: Mount mounts a Secret or a ConfigMap read-only in the
                    game container.
                  properties:
                    configMap:
                      description: configMap names the ConfigMap to mount.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    mountPath:
                      description: |-
                        mountPath is the absolute path of the mount in the container. It must not be the server's
                        data directory or a parent of it.
                      maxLength: 255
                      minLength: 2
                      pattern: ^(/[^/:]+)+$
                      type: string
                    secret:
                      description: secret names the Secret to mount.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    subPath:
                      description: |-
                        subPath selects a single key to mount as a file at mountPath. Running servers do not see
                        later changes to that key. If unset, mountPath is a directory with one file for each key.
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
              playableSlots:
                description: |-
                  playableSlots is the number of seats per server that count as capacity. The remaining seats
                  up to maxPlayers are for spectators. A plugin can override the value for its server. Defaults
                  to maxPlayers.
                format: int32
                maximum: 100000
                minimum: 1
                type: integer
              podMetadata:
                description: podMetadata holds labels and annotations for the pods.
                  A change replaces the servers.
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
              ports:
                description: |-
                  ports lists additional ports of the game container, for example for voice chat, votes, web
                  maps or metrics. The group's NetworkPolicy allows traffic to them. A sidecar can listen on
                  them too.
                items:
                  description: ServerPort is an additional port of the game container.
                  properties:
                    from:
                      default: Cluster
                      description: |-
                        from selects the clients that the NetworkPolicy allows on this port. Cluster allows all pods in
                        the cluster, and Anywhere allows any address. A change does not restart pods. Defaults to Cluster.
                      enum:
                      - Cluster
                      - Anywhere
                      type: string
                    name:
                      description: name is the name of the container port. Other objects,
                        such as a Service, can refer to it.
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
                      description: port is the port number.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    protocol:
                      default: TCP
                      description: protocol is TCP or UDP. Defaults to TCP.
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
              privateWorlds:
                description: |-
                  privateWorlds makes the group a pool of worlds, which WorldAssignments give to players.
                  spec.replicas limits the number of worlds. If spec.sleep is unset, an empty world sleeps after 300
                  seconds. The field applies only to a Persistent group.
                properties:
                  assignedBy:
                    description: |-
                      assignedBy names the ServerGroups whose plugins may assign worlds. If unset, plugins cannot assign
                      worlds.
                    items:
                      maxLength: 40
                      minLength: 1
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  maxAwake:
                    description: |-
                      maxAwake is the maximum number of worlds that may run at the same time. At this limit, a player
                      whose world is asleep waits until another world stops. Lowering the limit does not stop running
                      worlds.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                required:
                - maxAwake
                type: object
              replicas:
                description: |-
                  replicas is the number of servers. It is required for a Persistent group and not allowed for
                  an Ephemeral group. Lowering it drains and deletes the servers with the highest ordinals,
                  even if they have players. Their claims are kept.
                format: int32
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: |-
                  resources are the compute resources of the game container. Defaults to the Network's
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
              rolloutOnConfigMapChange:
                description: |-
                  rolloutOnConfigMapChange replaces the servers when the content of a ConfigMap that they use
                  changes. Setting or removing this field also replaces the servers. It does not apply to Secrets.
                  Defaults to false.
                type: boolean
              routingStrategy:
                description: |-
                  routingStrategy selects how a proxy picks a server of this group: Spread, Fill or Adaptive. It
                  overrides routing.strategy of every ProxyGroup. A change applies from the next join, and does not
                  restart pods. If unset, each ProxyGroup's strategy applies.
                enum:
                - Spread
                - Fill
                - Adaptive
                type: string
              scaling:
                description: |-
                  scaling configures autoscaling. It is required for an Ephemeral group and not allowed for a
                  Persistent group.
                properties:
                  consolidation:
                    default: Disabled
                    description: |-
                      consolidation lets the group shrink even when every server has players. With Enabled, the group
                      retires the emptiest server if its players would fit on the other servers with spareSlots still
                      free. This must be true for scaleDownStabilizationSeconds before each retirement. The players stay
                      until they leave. Reversible works like Enabled, but returns a retired server to service when the
                      group needs seats again. Defaults to Disabled.
                    enum:
                    - Disabled
                    - Enabled
                    - Reversible
                    type: string
                  maxReplicas:
                    description: |-
                      maxReplicas is the maximum number of servers. Player demand, boosts and rollouts never exceed
                      it. Retiring and draining servers are not counted.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReplicas:
                    description: |-
                      minReplicas is the minimum number of servers, even when no players are online. Active Add
                      boosts raise it, and an Exact boost overrides it.
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                  scaleDownStabilizationSeconds:
                    default: 300
                    description: |-
                      scaleDownStabilizationSeconds is the number of seconds for which a server must be empty
                      before a scale-down may delete it. Defaults to 300.
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  schedules:
                    description: |-
                      schedules lists recurring windows in which the group has more servers or more free seats. The
                      operator creates a ScaleBoost for each window that adds replicas. A change does not restart pods.
                    items:
                      description: |-
                        BoostSchedule raises the minimum size of a group, its free seats, or both, in a recurring window. An
                        entry without replicas and spareSlots is reported in the BoostsScheduled condition.
                      properties:
                        durationSeconds:
                          description: durationSeconds is the length of the window,
                            at most seven days.
                          format: int32
                          maximum: 604800
                          minimum: 1
                          type: integer
                        name:
                          description: name identifies the entry. It is part of the
                            names of its boosts.
                          maxLength: 32
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        replicas:
                          description: replicas is the number of servers that are
                            added to minReplicas. maxReplicas still applies.
                          format: int32
                          maximum: 1000
                          minimum: 1
                          type: integer
                        schedule:
                          description: |-
                            schedule is a cron expression with five fields, such as "30 18 * * 5". The window starts at
                            that time.
                          maxLength: 128
                          minLength: 1
                          type: string
                        spareSlots:
                          description: |-
                            spareSlots is the number of free seats that the group keeps during the window. The highest value of
                            scaling.spareSlots and all open windows applies. maxReplicas still applies, and a pin overrides it.
                          format: int32
                          maximum: 1000000
                          minimum: 1
                          type: integer
                        timeZone:
                          description: |-
                            timeZone is the IANA name of the time zone of the schedule, such as Europe/Berlin. Defaults to
                            UTC.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - durationSeconds
                      - name
                      - schedule
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  spareSlots:
                    description: |-
                      spareSlots is the number of free seats that the group keeps available. The group adds servers when
                      it has fewer free seats. Set it to the number of players that you expect to join while a new
                      server starts.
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
              scheduledRestart:
                description: |-
                  scheduledRestart restarts the servers at fixed times. It is only allowed for a Persistent group. A
                  change does not restart pods.
                properties:
                  onlyWhenEmpty:
                    description: |-
                      onlyWhenEmpty delays the restart of a server until it has no players, without a time limit.
                      Defaults to false.
                    type: boolean
                  schedule:
                    description: |-
                      schedule is a cron expression with five fields, such as "0 5 * * *". The first server restarts
                      at that time. A restart that cannot start within an hour is skipped.
                    maxLength: 128
                    minLength: 1
                    type: string
                  timeZone:
                    description: |-
                      timeZone is the IANA name of the time zone of the schedule, such as Europe/Berlin. Defaults to
                      UTC.
                    maxLength: 64
                    minLength: 1
                    type: string
                  updateSoftware:
                    description: |-
                      updateSoftware lets the first start of each world after a scheduled time install the newest software
                      that the spec allows, as kubectl spawnery update does. Defaults to false.
                    type: boolean
                  warningSeconds:
                    default: 300
                    description: |-
                      warningSeconds is how long the players of a server are warned in chat before it restarts.
                      Defaults to 300.
                    format: int32
                    maximum: 1800
                    minimum: 0
                    type: integer
                required:
                - schedule
                type: object
              scheduling:
                description: |-
                  scheduling constrains the nodes on which the servers run. Defaults to the Network's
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
              server:
                default:
                  flavor: Paper
                description: server configures the Minecraft server in the game container.
                minProperties: 1
                properties:
                  acceptEula:
                    default: false
                    description: |-
                      acceptEula accepts the Minecraft End User License Agreement (https://aka.ms/MinecraftEULA) on
                      your behalf. If it is false, the server starts only if its image accepts the agreement.
                      Defaults to false.
                    type: boolean
                  authentication:
                    description: |-
                      authentication is Proxy or Game. With Game, the server authenticates players itself, so that any
                      server software and version works. Players then cannot switch servers, and forwarding is ignored.
                      Game needs a Persistent group with one world, and without privateWorlds or joinPermission. A
                      change replaces the server. Defaults to Proxy.
                    enum:
                    - Proxy
                    - Game
                    type: string
                  dataDir:
                    default: /data
                    description: |-
                      dataDir is the absolute path of the game's working directory, which holds the world. Defaults
                      to /data.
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
                      flavor is the kind of server software: Paper, Vanilla, Fabric or Custom. It selects the
                      configuration files that the agent prepares. Paper includes forks such as Purpur and Folia.
                      Fabric requires the mod FabricProxy-Lite. Custom prepares only server.properties, and is for
                      Forge, NeoForge and other servers whose forwarding you configure yourself. Defaults to Paper.
                    enum:
                    - Paper
                    - Vanilla
                    - Fabric
                    - Custom
                    type: string
                  forwarding:
                    default: Velocity
                    description: |-
                      forwarding selects how the server learns a player's identity. With Velocity, the proxy sends a
                      signed identity. With None, the server accepts any player name. The flavor Vanilla requires None.
                      In a Persistent group, a change that affects the players' UUIDs applies only after you confirm it
                      with the spawnery.cloud/confirm-authentication annotation. Defaults to Velocity.
                    enum:
                    - Velocity
                    - None
                    type: string
                  managementServer:
                    description: |-
                      managementServer is Enabled or Disabled. With Enabled, the agent uses the management server
                      of Minecraft 1.21.9 and later to count players, save the world and stop the game. With
                      Disabled, it counts players with the server list ping, and the game must save and stop on
                      SIGTERM. Use Disabled for Folia. A change replaces the servers. Defaults to Enabled.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  overlayEnv:
                    description: |-
                      overlayEnv names the variables from env that configOverlay files may refer to as ${env:NAME}.
                      If a listed variable refers to another variable with $(NAME), list that variable too.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  port:
                    default: 25565
                    description: port is the port that the game listens on. Defaults
                      to 25565.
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
                      properties are merged into server.properties. Keys that the operator manages are rejected.
                      In a persistent world, a key that you remove gets its earlier value back.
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
                  readinessGates:
                    description: |-
                      readinessGates names tasks that plugins must finish before a server is Ready, such as loading a
                      map. After each start of the game, a plugin must remove each gate through the plugin API, within
                      startupDeadlineSeconds. A change replaces the servers.
                    items:
                      maxLength: 32
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  template:
                    description: |-
                      template lists layers of files, such as plugins and maps, to copy into the data directory
                      before the game's configuration is written. If several layers contain the same file, the last
                      layer takes precedence. A change replaces the servers.
                    items:
                      description: TemplateLayer is a directory tree that is copied
                        into the data directory before a server starts.
                      properties:
                        fromGameImage:
                          description: |-
                            fromGameImage is the absolute path of a directory in the game image to copy. It may be a path
                            that the data volume hides at runtime. The image does not need a shell or other tools.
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
                            image is a container image that holds the files. It does not need to contain a program. It
                            must be referenced by digest, so that all servers get the same files. It is pulled with the
                            same pull secrets as the game image. The control plane and the nodes must run Kubernetes 1.35
                            or later.
                          maxLength: 512
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: image of a layer must be named by its digest,
                              as in registry.example.org/plugins@sha256:<64 digits>
                            rule: self.matches('^[^@ ]+@sha256:[a-f0-9]{64}$')
                        mode:
                          description: |-
                            mode selects how to handle each file that already exists. IfMissing replaces the file only if a
                            layer has copied it and it has not been changed since, so edits survive. Always overwrites it. Both
                            modes delete an unchanged file that an update of the layer no longer has. IfMissing copies a world
                            folder either completely or not at all, and never replaces its files. Defaults to IfMissing in a
                            Persistent group and to Always in an Ephemeral group.
                          enum:
                          - IfMissing
                          - Always
                          type: string
                        path:
                          description: |-
                            path is the absolute path of the directory to copy from the image or claim. Defaults to the
                            root directory.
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
                            persistentVolumeClaim names a claim in the same namespace that holds the files. It is mounted
                            read-only, and must be mountable on every node that runs the group. It must not be one of the
                            group's world claims.
                          properties:
                            name:
                              description: name is the name of an object in the same
                                namespace.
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
                      user is the Linux user that runs the game and the agent. Defaults to the Network's
                      defaults.user.
                    properties:
                      fsGroup:
                        description: |-
                          fsGroup is the ID of the group that owns the volumes. It is only allowed with the policy
                          Fixed, and defaults to 1000.
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      gid:
                        description: gid is the primary group ID. It is only allowed
                          with the policy Fixed, and defaults to 1000.
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      policy:
                        default: Fixed
                        description: |-
                          policy selects how the user is chosen. Fixed runs all containers with uid, gid and fsGroup.
                          Namespace sets no IDs, so that the cluster can assign them from the namespace's range.
                          Defaults to Fixed.
                        enum:
                        - Fixed
                        - Namespace
                        type: string
                      uid:
                        description: uid is the user ID. It is only allowed with the
                          policy Fixed, and defaults to 1000.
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
              service:
                description: |-
                  service makes the operator create the Service <group>-server for some of the ports. A change does
                  not restart pods. If unset, the group has no Service.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: |-
                      annotations are added to the Service, for example to configure a load balancer. Removing an
                      entry also removes it from the Service.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: an annotation has a qualified name as its key, and
                        a value of at most 1024 characters
                      rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                        && self[key].size() <= 1024)
                    - message: annotations of spawnery.cloud belong to the operator
                      rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                  externalTrafficPolicy:
                    description: |-
                      externalTrafficPolicy is Local or Cluster. Local preserves the clients' IP addresses, but only
                      nodes that run a server of the group accept connections. It is not allowed with the type
                      ClusterIP. Defaults to Local.
                    enum:
                    - Local
                    - Cluster
                    type: string
                  loadBalancerClass:
                    description: |-
                      loadBalancerClass selects the load balancer implementation for the type LoadBalancer. Kubernetes
                      cannot change the class of an existing load balancer. If unset, the cluster's default is used.
                    maxLength: 317
                    minLength: 1
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                    type: string
                  ports:
                    description: ports selects the entries of the group's ports that
                      the Service exposes.
                    items:
                      description: ServicePort is a port of a group's Service.
                      properties:
                        name:
                          description: name is the name of an entry in the group's
                            ports.
                          maxLength: 15
                          minLength: 1
                          type: string
                        nodePort:
                          description: |-
                            nodePort is the port to open on every node. It must be in the cluster's node port range. If
                            unset, the cluster chooses one.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        port:
                          description: port is the port number of the Service. Defaults
                            to the number in the group's ports.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                      required:
                      - name
                      type: object
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  type:
                    default: ClusterIP
                    description: |-
                      type is ClusterIP, NodePort or LoadBalancer. With NodePort or LoadBalancer, each port of the
                      Service must set "from: Anywhere" in the group's ports. Defaults to ClusterIP.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                required:
                - ports
                type: object
                x-kubernetes-validations:
                - message: externalTrafficPolicy and nodePort are only allowed with
                    type NodePort or LoadBalancer
                  rule: self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy)
                    || self.ports.exists(port, has(port.nodePort)))
              serviceAccountName:
                description: |-
                  serviceAccountName names the ServiceAccount of the pods. The game, the init containers and the
                  sidecars get its token. The name must start with spawnery-game-. Every ServerGroup in the
                  namespace can use any account with this prefix. If unset, these containers do not get a token.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: only a ServiceAccount named spawnery-game-NAME allows a
                    group to use it; create one, and bind the roles to it
                  rule: self.matches('^spawnery-game-[-a-z0-9]*[a-z0-9]$')
              sidecars:
                description: |-
                  sidecars run beside the game. They start before it, are restarted when they exit, and are stopped
                  after it. A sidecar that crashes while the game runs does not affect the server's phase. The
                  Server's SidecarsRunning condition reports the crash.
                items:
                  description: |-
                    Container is an init container or a sidecar of a server's pod. It runs as the game's user, with no
                    capabilities, and has a ServiceAccount token only if the group sets serviceAccountName. Each field
                    has the same meaning as in a pod spec.
                  properties:
                    args:
                      description: args replaces the image's arguments. $(NAME) is
                        replaced with the value of a variable.
                      items:
                        maxLength: 16384
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    command:
                      description: command replaces the image's entrypoint. $(NAME)
                        is replaced with the value of a variable.
                      items:
                        maxLength: 16384
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    env:
                      description: |-
                        env lists environment variables. They can refer to SPAWNERY_NETWORK, SPAWNERY_GROUP,
                        SPAWNERY_SERVER and, in a Persistent group, SPAWNERY_ORDINAL, which the operator sets.
                      items:
                        description: ContainerEnvVar is an environment variable of
                          an init container or a sidecar.
                        properties:
                          fieldRef:
                            description: fieldRef reads the value from a field of
                              the pod. Set it instead of value and valueFrom.
                            properties:
                              fieldPath:
                                description: |-
                                  fieldPath is metadata.name, metadata.namespace, metadata.uid, metadata.labels['KEY'],
                                  metadata.annotations['KEY'], spec.nodeName, spec.serviceAccountName, status.hostIP,
                                  status.hostIPs, status.podIP or status.podIPs.
                                maxLength: 341
                                minLength: 1
                                pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                                type: string
                            required:
                            - fieldPath
                            type: object
                          name:
                            description: name is the name of the variable. Names that
                              start with SPAWNERY_ are rejected.
                            maxLength: 128
                            minLength: 1
                            pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                            type: string
                          value:
                            description: value is the value of the variable. Defaults
                              to the empty string.
                            maxLength: 4096
                            minLength: 0
                            type: string
                          valueFrom:
                            description: valueFrom reads the value from a Secret or
                              a ConfigMap when the container starts.
                            properties:
                              configMapKeyRef:
                                description: configMapKeyRef selects a key of a ConfigMap.
                                properties:
                                  key:
                                    description: key is the key to select. The pod
                                      does not start if the key is missing, unless
                                      it is optional.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  name:
                                    description: name is the name of a Secret or ConfigMap
                                      in the same namespace.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    description: optional leaves the variable unset
                                      if the object or the key does not exist. Defaults
                                      to false.
                                    type: boolean
                                required:
                                - key
                                - name
                                type: object
                              secretKeyRef:
                                description: secretKeyRef selects a key of a Secret.
                                properties:
                                  key:
                                    description: key is the key to select. The pod
                                      does not start if the key is missing, unless
                                      it is optional.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  name:
                                    description: name is the name of a Secret or ConfigMap
                                      in the same namespace.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    description: optional leaves the variable unset
                                      if the object or the key does not exist. Defaults
                                      to false.
                                    type: boolean
                                required:
                                - key
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: exactly one of secretKeyRef and configMapKeyRef
                                is required
                              rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: names beginning SPAWNERY_ belong to the operator
                          rule: '!self.name.startsWith(''SPAWNERY_'')'
                        - message: value and valueFrom exclude each other
                          rule: '!(has(self.value) && has(self.valueFrom))'
                      maxItems: 64
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    envFrom:
                      description: envFrom lists Secrets and ConfigMaps whose keys
                        become environment variables.
                      items:
                        description: EnvFromSource turns all keys of a Secret or a
                          ConfigMap into environment variables.
                        properties:
                          configMapRef:
                            description: configMapRef names a ConfigMap.
                            properties:
                              name:
                                description: name is the name of an object in the
                                  same namespace.
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: optional lets the pod start if the object
                                  does not exist. Defaults to false.
                                type: boolean
                            required:
                            - name
                            type: object
                          prefix:
                            description: prefix is put before each key to form the
                              variable's name.
                            maxLength: 64
                            minLength: 1
                            pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                            type: string
                            x-kubernetes-validations:
                            - message: names beginning SPAWNERY_ belong to the operator
                              rule: '!self.startsWith(''SPAWNERY_'')'
                          secretRef:
                            description: secretRef names a Secret.
                            properties:
                              name:
                                description: name is the name of an object in the
                                  same namespace.
                                maxLength: 253
                                minLength: 1
                                type: string
                              optional:
                                description: optional lets the pod start if the object
                                  does not exist. Defaults to false.
                                type: boolean
                            required:
                            - name
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: exactly one of the fields in [secretRef configMapRef]
                            must be set
                          rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0)
                            == 1
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    image:
                      description: image is the container image. It is pulled with
                        the same pull secrets as the game image.
                      maxLength: 512
                      minLength: 1
                      type: string
                    imagePullPolicy:
                      description: |-
                        imagePullPolicy is Always, IfNotPresent or Never. If unset, Kubernetes chooses by the image's
                        tag.
                      enum:
                      - Always
                      - IfNotPresent
                      - Never
                      type: string
                    name:
                      description: |-
                        name is the name of the container. The names of the operator's containers, and names that
                        start with spawnery-, are rejected.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the names install, template, prepare, agent, server
                          and spawnery-* belong to the operator
                        rule: '!(self in [''install'', ''template'', ''prepare'',
                          ''agent'', ''server'']) && !self.startsWith(''spawnery-'')'
                    resources:
                      description: resources are the compute resources of the container.
                        The Network's defaults do not apply.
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
                      x-kubernetes-validations:
                      - message: 'claims are not allowed: the pod has no resource
                          claims'
                        rule: '!has(self.claims)'
                    volumeMounts:
                      description: |-
                        volumeMounts lists the volumes to mount. The volume named data holds the server's data
                        directory, which contains the forwarding secret.
                      items:
                        description: VolumeMount mounts a volume in a container. Each
                          field has the same meaning as in a pod spec.
                        properties:
                          mountPath:
                            description: mountPath is the absolute path of the mount
                              in the container.
                            maxLength: 255
                            minLength: 2
                            pattern: ^(/[^/:]+)+$
                            type: string
                            x-kubernetes-validations:
                            - message: /spawnery and everything below it belongs to
                                the operator
                              rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                            - message: mountPath must not contain . or .. as a part
                              rule: '!self.matches(''/[.][.]?(/|$)'')'
                          name:
                            description: name is the name of an entry in the group's
                              volumes, or data for the server's data directory.
                            maxLength: 63
                            minLength: 1
                            type: string
                          readOnly:
                            description: readOnly mounts the volume read-only. Defaults
                              to false.
                            type: boolean
                          subPath:
                            description: |-
                              subPath is the relative path of the file or directory in the volume to mount. Defaults to the
                              volume's root.
                            maxLength: 255
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: subPath must be a relative path without ..
                                as a part
                              rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                          subPathExpr:
                            description: |-
                              subPathExpr is like subPath, but $(NAME) is replaced with the value of a variable. Use
                              $(SPAWNERY_SERVER) to give each server its own directory on a shared claim.
                            maxLength: 255
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: subPathExpr must be a relative path without
                                .. as a part
                              rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                        required:
                        - mountPath
                        - name
                        type: object
                        x-kubernetes-validations:
                        - message: at most one of the fields in [subPath subPathExpr]
                            may be set
                          rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0)
                            <= 1
                      maxItems: 32
                      type: array
                      x-kubernetes-list-map-keys:
                      - mountPath
                      x-kubernetes-list-type: map
                    workingDir:
                      description: workingDir is the absolute path of the working
                        directory. Defaults to that of the image.
                      maxLength: 255
                      minLength: 1
                      pattern: ^/
                      type: string
                  required:
                  - image
                  - name
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              sleep:
                description: |-
                  sleep stops a world that has no players, and starts it again when a player joins. It applies only
                  to a Persistent group. A change does not restart pods.
                properties:
                  afterSeconds:
                    description: afterSeconds is how long a world must be without
                      players before it saves and stops.
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                  awake:
                    description: awake lists recurring windows in which all worlds
                      of the group run, even without players.
                    items:
                      description: Window is a period that recurs on a schedule.
                      properties:
                        durationSeconds:
                          description: durationSeconds is the length of the window,
                            at most seven days.
                          format: int32
                          maximum: 604800
                          minimum: 1
                          type: integer
                        schedule:
                          description: |-
                            schedule is a cron expression with five fields, such as "30 18 * * 5". The window starts at
                            that time.
                          maxLength: 128
                          minLength: 1
                          type: string
                        timeZone:
                          description: |-
                            timeZone is the IANA name of the time zone of the schedule, such as Europe/Berlin. Defaults to
                            UTC.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - durationSeconds
                      - schedule
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - afterSeconds
                type: object
              slowRetrySeconds:
                description: |-
                  slowRetrySeconds makes the group try again after six starts in a row have failed. It waits this
                  many seconds after each further failure, and stays Degraded until a start succeeds. If unset,
                  the group waits for a change of its spec or of the annotation spawnery.cloud/retry.
                format: int32
                maximum: 604800
                minimum: 180
                type: integer
              startupDeadlineSeconds:
                description: |-
                  startupDeadlineSeconds is the number of seconds that a server may take to become ready. After
                  that time, the server fails. Large modpacks need 240 to 540 seconds. Defaults to the
                  manager's --startup-deadline, which is 300 seconds by default. A persistent server whose game is
                  frozen for this time is restarted.
                format: int32
                maximum: 604800
                minimum: 1
                type: integer
              stoppedOrdinals:
                description: |-
                  stoppedOrdinals lists the worlds that must not run. Their servers are drained and deleted, their
                  claims are kept, and no player can wake them. It applies only to a Persistent group.
                items:
                  format: int32
                  maximum: 999
                  minimum: 0
                  type: integer
                maxItems: 1000
                type: array
                x-kubernetes-list-type: set
              storage:
                description: |-
                  storage defines the PersistentVolumeClaim of each server. It is required for a Persistent
                  group and not allowed for an Ephemeral group. The operator never deletes a claim.
                properties:
                  accessModes:
                    default:
                    - ReadWriteOnce
                    description: |-
                      accessModes are the access modes of the claims. They are immutable. Defaults to
                      ReadWriteOnce.
                    items:
                      description: AccessMode is the access mode of a world's PersistentVolumeClaim.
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
                      annotations are added to each claim when it is created, for example for provisioners,
                      autoresizers or backup tools. Changes do not affect existing claims.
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
                  existingClaims:
                    description: |-
                      existingClaims gives ordinals an existing claim instead of <group>-<ordinal>-data. The operator
                      never creates such a claim. It mounts the claim once the claim has the labels
                      spawnery.cloud/managed-by=spawnery-operator and spawnery.cloud/world-of=<group>, has no owner, and
                      no other pod can write to it. Of the other storage fields, only size applies to an existing claim.
                      Adding, changing or removing an entry drains and recreates the server of that ordinal, and keeps
                      its old claim.
                    items:
                      description: ExistingClaim assigns an existing PersistentVolumeClaim
                        to one ordinal of a Persistent group.
                      properties:
                        name:
                          description: name is the name of a claim in the group's
                            namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: 'name must be the name of a PersistentVolumeClaim:
                              lower case letters, digits, dashes and dots'
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        ordinal:
                          description: |-
                            ordinal is the number of the server that mounts the claim. If replicas does not include this
                            ordinal yet, the entry takes effect when you raise replicas.
                          format: int32
                          maximum: 999
                          minimum: 0
                          type: integer
                        subPath:
                          description: |-
                            subPath is the directory on the volume that is mounted as server.dataDir. Kubernetes creates
                            it if it is missing. Defaults to the root of the volume.
                          maxLength: 253
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: subPath must be a relative path such as servers/survival,
                              without . or .. as a part and without a slash at either
                              end
                            rule: '!self.matches(''(^|/)[.]{0,2}(/|$)'')'
                      required:
                      - name
                      - ordinal
                      type: object
                    maxItems: 128
                    type: array
                    x-kubernetes-list-map-keys:
                    - ordinal
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: two ordinals cannot have the same claim; give each
                        name once
                      rule: self.all(one, self.exists_one(other, other.name == one.name))
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size is the requested size of each claim. It can be increased if the StorageClass allows
                      volume expansion. It cannot be decreased.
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
                      storageClassName names the StorageClass of the claims. It cannot be added, changed or removed
                      later. If unset, the cluster's default class is used.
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
                  terminationGracePeriodSeconds is the number of seconds that a stopping server has to save its
                  world before it is killed. Defaults to 60. With that value, a persistent world gets up to 15 minutes
                  while its game saves or upgrades it.
                format: int32
                maximum: 604800
                minimum: 1
                type: integer
              type:
                description: |-
                  type is Ephemeral or Persistent. Ephemeral servers are interchangeable and lose their world
                  when their pod is deleted. Their number depends on the free seats. Persistent servers are
                  numbered, and each keeps its world on a PersistentVolumeClaim. The type is immutable.
                enum:
                - Ephemeral
                - Persistent
                type: string
                x-kubernetes-validations:
                - message: type is immutable
                  rule: self == oldSelf
              update:
                description: |-
                  update defines how the servers of an Ephemeral group are replaced when the spec changes. It
                  is not allowed for a Persistent group. By default, servers are retired one at a time, and
                  their players may stay without a time limit.
                minProperties: 1
                properties:
                  maxStaleSeconds:
                    default: 0
                    description: |-
                      maxStaleSeconds is the number of seconds that players may stay on a server that a rollout or an
                      Exact boost has retired. The server is then drained. The value 0 means no limit, and is required
                      with the strategy WhenEmpty. Defaults to 0.
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  maxUnavailable:
                    default: 1
                    description: |-
                      maxUnavailable is the maximum number of servers that a rollout may retire or drain at the
                      same time. Defaults to 1.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minAvailable:
                    description: |-
                      minAvailable is the minimum number of joinable servers that a rollout must keep. It must be
                      less than scaling.maxReplicas. If unset, there is no minimum.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReadySeconds:
                    description: |-
                      minReadySeconds is the number of seconds for which a server with the new spec must stay Ready
                      before a rollout retires an old server, and before new players prefer the new servers. If
                      unset or 0, the rollout continues as soon as a new server is Ready.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  strategy:
                    default: RollingUpdate
                    description: |-
                      strategy is RollingUpdate or WhenEmpty. RollingUpdate retires outdated servers, so that they
                      get no new players while their current players stay. WhenEmpty replaces a server only when it
                      is empty. Defaults to RollingUpdate.
                    enum:
                    - RollingUpdate
                    - WhenEmpty
                    type: string
                type: object
                x-kubernetes-validations:
                - message: maxStaleSeconds must be 0 with strategy WhenEmpty
                  rule: self.strategy != 'WhenEmpty' || self.maxStaleSeconds == 0
              volumeMounts:
                description: |-
                  volumeMounts lists the volumes to mount in the game container. A mount must not hide the data
                  directory or a file that the operator prepares.
                items:
                  description: VolumeMount mounts a volume in a container. Each field
                    has the same meaning as in a pod spec.
                  properties:
                    mountPath:
                      description: mountPath is the absolute path of the mount in
                        the container.
                      maxLength: 255
                      minLength: 2
                      pattern: ^(/[^/:]+)+$
                      type: string
                      x-kubernetes-validations:
                      - message: /spawnery and everything below it belongs to the
                          operator
                        rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                      - message: mountPath must not contain . or .. as a part
                        rule: '!self.matches(''/[.][.]?(/|$)'')'
                    name:
                      description: name is the name of an entry in the group's volumes,
                        or data for the server's data directory.
                      maxLength: 63
                      minLength: 1
                      type: string
                    readOnly:
                      description: readOnly mounts the volume read-only. Defaults
                        to false.
                      type: boolean
                    subPath:
                      description: |-
                        subPath is the relative path of the file or directory in the volume to mount. Defaults to the
                        volume's root.
                      maxLength: 255
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: subPath must be a relative path without .. as a part
                        rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                    subPathExpr:
                      description: |-
                        subPathExpr is like subPath, but $(NAME) is replaced with the value of a variable. Use
                        $(SPAWNERY_SERVER) to give each server its own directory on a shared claim.
                      maxLength: 255
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: subPathExpr must be a relative path without .. as
                          a part
                        rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                  required:
                  - mountPath
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: at most one of the fields in [subPath subPathExpr] may
                      be set
                    rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0) <= 1
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - mountPath
                x-kubernetes-list-type: map
              volumes:
                description: |-
                  volumes lists additional volumes of each pod, for the volumeMounts of the game, the init
                  containers and the sidecars.
                items:
                  description: |-
                    Volume is an additional volume of a server's pod. Each field has the same meaning as in a pod
                    spec.
                  properties:
                    configMap:
                      description: configMap is a ConfigMap, with one read-only file
                        for each key.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                        optional:
                          description: optional lets the pod start if the object does
                            not exist. Defaults to false.
                          type: boolean
                      required:
                      - name
                      type: object
                    emptyDir:
                      description: emptyDir is a directory that starts empty and is
                        deleted with the pod.
                      properties:
                        medium:
                          description: medium is Memory for a volume in memory. If
                            unset, the node's disk is used.
                          enum:
                          - Memory
                          type: string
                        sizeLimit:
                          anyOf:
                          - type: integer
                          - type: string
                          description: |-
                            sizeLimit is the maximum size of the volume. The kubelet evicts a pod that exceeds it on disk,
                            which disconnects its players. If unset, there is no limit.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                      type: object
                    name:
                      description: |-
                        name is the name of the volume. The names of the operator's volumes, and names that start
                        with spawnery-, are rejected.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the names data, tmp, spawnery-*, mount-N, layer-N
                          and overlay-N belong to the operator
                        rule: '!self.matches(''^(data|tmp|spawnery-.*|(mount|layer|overlay)-[0-9]+)$'')'
                    persistentVolumeClaim:
                      description: |-
                        persistentVolumeClaim is an existing claim, which all servers of the group share. The operator
                        never creates, changes or deletes it. It must not hold a world of the group.
                      properties:
                        claimName:
                          description: |-
                            claimName is the name of a claim in the same namespace. It must be mountable on every node
                            that runs the group.
                          maxLength: 253
                          minLength: 1
                          type: string
                        readOnly:
                          description: readOnly makes all mounts of the volume read-only.
                            Defaults to false.
                          type: boolean
                      required:
                      - claimName
                      type: object
                    secret:
                      description: secret is a Secret, with one read-only file for
                        each key.
                      properties:
                        optional:
                          description: optional lets the pod start if the Secret does
                            not exist. Defaults to false.
                          type: boolean
                        secretName:
                          description: secretName is the name of a Secret in the same
                            namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - secretName
                      type: object
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: exactly one of the fields in [emptyDir persistentVolumeClaim
                      secret configMap] must be set
                    rule: (has(self.emptyDir)?1:0)+(has(self.persistentVolumeClaim)?1:0)+(has(self.secret)?1:0)+(has(self.configMap)?1:0)
                      == 1
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: a claim can be in only one volume; mount that volume several
                    times
                  rule: self.all(one, !has(one.persistentVolumeClaim) || self.exists_one(other,
                    has(other.persistentVolumeClaim) && other.persistentVolumeClaim.claimName
                    == one.persistentVolumeClaim.claimName))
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
            - message: volumeMounts must name data or an entry of volumes
              rule: '!has(self.volumeMounts) || self.volumeMounts.all(mount, mount.name
                == ''data'' || has(self.volumes) && self.volumes.exists(volume, volume.name
                == mount.name))'
            - message: volumeMounts of initContainers must name data or an entry of
                volumes
              rule: '!has(self.initContainers) || self.initContainers.all(one, !has(one.volumeMounts)
                || one.volumeMounts.all(mount, mount.name == ''data'' || has(self.volumes)
                && self.volumes.exists(volume, volume.name == mount.name)))'
            - message: volumeMounts of sidecars must name data or an entry of volumes
              rule: '!has(self.sidecars) || self.sidecars.all(one, !has(one.volumeMounts)
                || one.volumeMounts.all(mount, mount.name == ''data'' || has(self.volumes)
                && self.volumes.exists(volume, volume.name == mount.name)))'
            - message: initContainers and sidecars must not share a name
              rule: '!has(self.initContainers) || !has(self.sidecars) || !self.sidecars.exists(one,
                self.initContainers.exists(other, other.name == one.name))'
            - message: volumes and server.template must not use the same claim
              rule: '!has(self.volumes) || !has(self.server.template) || !self.volumes.exists(volume,
                has(volume.persistentVolumeClaim) && self.server.template.exists(layer,
                has(layer.persistentVolumeClaim) && layer.persistentVolumeClaim.name
                == volume.persistentVolumeClaim.claimName))'
            - message: service.ports must name entries of ports
              rule: '!has(self.service) || self.service.ports.all(one, has(self.ports)
                && self.ports.exists(other, other.name == one.name))'
            - message: 'with service.type NodePort or LoadBalancer, each of its ports
                needs from: Anywhere in ports, or the NetworkPolicy blocks its clients'
              rule: '!has(self.service) || self.service.type == ''ClusterIP'' || !has(self.ports)
                || !self.ports.exists(one, one.from != ''Anywhere'' && self.service.ports.exists(other,
                other.name == one.name))'
            - message: a layer of server.template must not be a claim of storage.existingClaims
              rule: '!has(self.storage) || !has(self.storage.existingClaims) || !has(self.server.template)
                || !self.server.template.exists(layer, has(layer.persistentVolumeClaim)
                && self.storage.existingClaims.exists(one, one.name == layer.persistentVolumeClaim.name))'
            - message: volumes must not use a claim of storage.existingClaims; mount
                the volume named data
              rule: '!has(self.storage) || !has(self.storage.existingClaims) || !has(self.volumes)
                || !self.volumes.exists(volume, has(volume.persistentVolumeClaim)
                && self.storage.existingClaims.exists(one, one.name == volume.persistentVolumeClaim.claimName))'
            - message: backup is only allowed for type Persistent
              rule: '!has(self.backup) || self.type == ''Persistent'''
            - message: scheduledRestart is only allowed for type Persistent
              rule: '!has(self.scheduledRestart) || self.type == ''Persistent'''
          status:
            description: status is the observed state of the ServerGroup.
            minProperties: 1
            properties:
              address:
                description: |-
                  address is where players reach the Service of spec.expose. It is unset while a load balancer has
                  no address. With NodePort, it is unset while the world has no pod.
                maxLength: 300
                minLength: 1
                type: string
              allowedVersion:
                description: |-
                  allowedVersion records the value of the VERSION variable with which the worlds of a Persistent
                  group may start.
                properties:
                  held:
                    description: |-
                      held is the VERSION in spec.env that the operator is not applying, because no proxy supports that
                      version.
                    maxLength: 64
                    minLength: 1
                    type: string
                  previous:
                    description: |-
                      previous is the version that ran before status.lastStart.version, if it ran with
                      server.authentication: Proxy. A rollback to this version skips the check for proxy support, but
                      can still be held as a downgrade.
                    maxLength: 64
                    minLength: 1
                    type: string
                  specHash:
                    description: specHash is a digest of the group's pod settings
                      with the allowed version.
                    maxLength: 64
                    minLength: 1
                    type: string
                  value:
                    description: |-
                      value is the last value of VERSION that the operator allowed. It is unset if spec.env did not
                      specify a value. A version that requires server.authentication: Game is recorded only after a game
                      has started with it.
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - specHash
                type: object
              backup:
                description: backup summarizes the backups. It is unset unless spec.backup
                  is set.
                minProperties: 1
                properties:
                  failureReason:
                    description: |-
                      failureReason is the reason of the failed Backup that the BackedUp condition reports, such as
                      WrongPassword.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  lastDrillScheduleTime:
                    description: lastDrillScheduleTime is the last time at which scheduled
                      drills were due.
                    format: date-time
                    type: string
                  lastScheduleTime:
                    description: lastScheduleTime is the last time at which scheduled
                      backups were due.
                    format: date-time
                    type: string
                  lastSuccessfulTime:
                    description: |-
                      lastSuccessfulTime is the oldest lastSuccessfulTime of all worlds that spec.replicas includes. It
                      is unset while any of these worlds has no backup.
                    format: date-time
                    type: string
                  missedOrdinals:
                    description: |-
                      missedOrdinals lists the worlds that have missed two scheduled backups in a row, which is an Error.
                      A world stays listed until it has a successful backup from after missedSince.
                    items:
                      format: int32
                      type: integer
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                  missedSince:
                    description: |-
                      missedSince is a scheduled time since which none of the worlds in missedOrdinals has had a
                      successful backup.
                    format: date-time
                    type: string
                  nextDrillScheduleTime:
                    description: nextDrillScheduleTime is the next time at which scheduled
                      drills are due.
                    format: date-time
                    type: string
                  nextScheduleTime:
                    description: nextScheduleTime is the next time at which scheduled
                      backups are due.
                    format: date-time
                    type: string
                  repositoryID:
                    description: |-
                      repositoryID is restic's ID of the repository, as reported by the last backup or restore. When it
                      changes, the entries in worlds are reset.
                    maxLength: 64
                    minLength: 1
                    type: string
                  repositorySeenAt:
                    description: repositorySeenAt is the start time of the backup
                      or restore that reported repositoryID.
                    format: date-time
                    type: string
                  worlds:
                    description: worlds has one entry for each ordinal that has a
                      claim.
                    items:
                      description: |-
                        WorldBackupStatus summarizes the backups of one world in the group's repository. It remains when
                        the Backup objects are deleted, and is reset when the claim, the repository or a private world's
                        title changes. A failed drill outlasts a change of the claim or the repository.
                      properties:
                        claimName:
                          description: claimName is the claim that holds the world.
                          maxLength: 253
                          minLength: 1
                          type: string
                        claimUID:
                          description: claimUID is the UID of the world's claim.
                          maxLength: 128
                          minLength: 1
                          type: string
                        drill:
                          description: drill summarizes the drills of the world.
                          minProperties: 1
                          properties:
                            completedAt:
                              description: completedAt is the time at which the last
                                drill ended.
                              format: date-time
                              type: string
                            dueSince:
                              description: |-
                                dueSince is the scheduled time since which the world has been waiting for a drill result. It is
                                unset while no drill is due.
                              format: date-time
                              type: string
                            lastScheduleTime:
                              description: |-
                                lastScheduleTime is the last scheduled time for which the world's drill was created or was not
                                needed.
                              format: date-time
                              type: string
                            lastSuccessfulTime:
                              description: lastSuccessfulTime is the time at which
                                a drill last passed.
                              format: date-time
                              type: string
                            reason:
                              description: reason is the reason of the last drill's
                                Succeeded condition, such as RepositoryDamaged.
                              maxLength: 1024
                              minLength: 1
                              type: string
                            result:
                              description: 'result is the outcome of the last drill:
                                Passed, Failed or NoSnapshot.'
                              enum:
                              - Passed
                              - Failed
                              - NoSnapshot
                              type: string
                          type: object
                        dueSince:
                          description: |-
                            dueSince is the scheduled time since which the world has been waiting for a successful backup. It
                            is unset while no backup is due.
                          format: date-time
                          type: string
                        image:
                          description: |-
                            image is the only image that may start on the world without another backup. It is set only with
                            beforeImageChange, and is unset while the world's last image is unknown.
                          maxLength: 512
                          minLength: 1
                          type: string
                        lastFailureTime:
                          description: lastFailureTime is the time at which a backup
                            last failed.
                          format: date-time
                          type: string
                        lastScheduleTime:
                          description: |-
                            lastScheduleTime is the last scheduled time for which the world's Backup was created or was not
                            needed.
                          format: date-time
                          type: string
                        lastSuccessfulTime:
                          description: |-
                            lastSuccessfulTime is the time at which the last successful backup ended. It is unset while the
                            snapshot of that backup is lost.
                          format: date-time
                          type: string
                        ordinal:
                          description: ordinal is the ordinal of the world.
                          format: int32
                          maximum: 999
                          minimum: 0
                          type: integer
                        repository:
                          description: |-
                            repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
                            repository is on a claim.
                          maxLength: 507
                          minLength: 1
                          type: string
                        stoppedAt:
                          description: |-
                            stoppedAt is set while the world has no pod, because it sleeps, is stopped or is not included in
                            replicas. The schedule skips the world once it has a backup from after this time.
                          format: date-time
                          type: string
                        title:
                          description: title is the world's title, if it is a private
                            world.
                          maxLength: 40
                          minLength: 1
                          type: string
                        versionDigest:
                          description: |-
                            versionDigest is a hash of the variables in spec.env that select the game's version, with the last request
                            for an update. It is set together with image. A change requires another backup. Only the operator reads it.
                          maxLength: 64
                          minLength: 1
                          type: string
                      required:
                      - claimName
                      - ordinal
                      type: object
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-map-keys:
                    - ordinal
                    x-kubernetes-list-type: map
                type: object
              boostSchedules:
                description: boostSchedules has the state of each entry of spec.scaling.schedules.
                items:
                  description: BoostScheduleStatus is the state of one entry of spec.scaling.schedules.
                  properties:
                    boostName:
                      description: |-
                        boostName names the ScaleBoost of the open window. It is unset if the entry has no replicas, or if
                        the boost was ended early. The operator does not recreate an ended boost in this window.
                      maxLength: 253
                      minLength: 1
                      type: string
                    lastScheduleTime:
                      description: lastScheduleTime is the start of the last window
                        for which a boost was created.
                      format: date-time
                      type: string
                    name:
                      description: name is the name of the entry.
                      maxLength: 32
                      minLength: 1
                      type: string
                    nextScheduleTime:
                      description: nextScheduleTime is the start of the next window.
                        It is unset if the entry is invalid.
                      format: date-time
                      type: string
                    openUntil:
                      description: openUntil is the end of the current window. It
                        is unset after the window has closed.
                      format: date-time
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              boostedReplicas:
                description: |-
                  boostedReplicas is the sum of the replicas of all active Add boosts, even if maxReplicas
                  limits their effect. It is 0 while the group is pinned.
                format: int32
                minimum: 0
                type: integer
              conditions:
                description: |-
                  conditions describe the state of the group. Available says whether it has servers, and Progressing
                  whether it is changing. Most other types report a wait or a problem, and many are present only
                  while they apply. The manual's reference of conditions lists every type with its reasons.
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
              consecutiveFailures:
                description: |-
                  consecutiveFailures is the number of failed server starts since the last successful start. It
                  leaves out those that failed because a download service was unavailable.
                format: int32
                minimum: 0
                type: integer
              crashSeries:
                description: |-
                  crashSeries counts the recent crashes and freezes of servers that had the current spec and had
                  been Ready. It is removed after ten minutes without a crash or freeze.
                minProperties: 1
                properties:
                  crashes:
                    description: |-
                      crashes is the number of consecutive crashes. It is cleared when you request a retry or change the
                      pod settings.
                    format: int32
                    minimum: 1
                    type: integer
                  lastCrashAt:
                    description: lastCrashAt is the time of the latest crash. Earlier
                      crashes are not counted again.
                    format: date-time
                    type: string
                  lastReadySeconds:
                    description: lastReadySeconds is how long the server that crashed
                      last had been Ready.
                    format: int32
                    minimum: 1
                    type: integer
                  replacements:
                    description: |-
                      replacements is the number of servers that became Ready after a crash and then also crashed. Each
                      of them doubles the delay before an Ephemeral group creates its next server.
                    format: int32
                    minimum: 1
                    type: integer
                type: object
              decision:
                description: |-
                  decision is the structured form of an Ephemeral group's lastDecision, including why a scale-down
                  keeps each server. It is updated only when another status field changes, so the reasons
                  CountUnknown, Occupied, Consolidating and Stabilizing can lag behind the status of a Server.
                properties:
                  alive:
                    description: |-
                      alive is the number of servers that have not failed, are not being removed, and are not on a node
                      that is cordoned or tainted for removal.
                    format: int32
                    minimum: 0
                    type: integer
                  ceiling:
                    description: |-
                      ceiling is the group's maximum size: maxReplicas, or the size that an Exact boost sets, if that is
                      smaller.
                    format: int32
                    minimum: 0
                    type: integer
                  floor:
                    description: |-
                      floor is the group's minimum size: minReplicas plus the active Add boosts, or the size that an
                      Exact boost sets.
                    format: int32
                    minimum: 0
                    type: integer
                  kept:
                    description: |-
                      kept lists the servers that are counted in alive, grouped by the reason why a scale-down does not
                      remove them.
                    items:
                      description: KeptServers are the servers that a scale-down keeps
                        for one reason.
                      properties:
                        count:
                          description: count is the number of these servers.
                          format: int32
                          minimum: 1
                          type: integer
                        notBefore:
                          description: |-
                            notBefore is the earliest time at which one of these servers may be removed. It is set only
                            for Stabilizing and Consolidating.
                          format: date-time
                          type: string
                        reason:
                          description: reason is why the servers are kept. Later versions
                            may add values.
                          maxLength: 64
                          minLength: 1
                          type: string
                        servers:
                          description: servers are the first ten of these servers
                            by name.
                          items:
                            maxLength: 253
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - count
                      - reason
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  outcome:
                    description: outcome says what the group does, in words.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  parties:
                    description: |-
                      parties is the number of parties that wait for seats on one server. Their players are included
                      in waiting.
                    format: int32
                    minimum: 1
                    type: integer
                  partiesWithoutRoom:
                    description: |-
                      partiesWithoutRoom is the number of waiting parties that do not fit on any running or starting
                      server.
                    format: int32
                    minimum: 1
                    type: integer
                  provisional:
                    description: provisional is the number of free seats, including
                      those of starting servers.
                    format: int32
                    minimum: 0
                    type: integer
                  spare:
                    description: spare is the value of scaling.spareSlots, or the
                      higher value of a schedule whose window is open.
                    format: int32
                    minimum: 0
                    type: integer
                  toMove:
                    description: toMove is the number of players who must move off
                      nodes that are cordoned or tainted for removal.
                    format: int32
                    minimum: 0
                    type: integer
                  waiting:
                    description: waiting is the number of waiting players that count
                      as demand.
                    format: int32
                    minimum: 0
                    type: integer
                  wanted:
                    description: |-
                      wanted is the number of additional servers needed for the spare seats and the players who need a
                      seat.
                    format: int32
                    minimum: 0
                    type: integer
                required:
                - alive
                - ceiling
                - floor
                - outcome
                - provisional
                - spare
                - toMove
                - waiting
                - wanted
                type: object
              firstRegisteredAt:
                description: |-
                  firstRegisteredAt is the time at which a server of this group was first registered with the
                  proxies. It is never cleared.
                format: date-time
                type: string
              freeSlots:
                description: |-
                  freeSlots is the number of free seats that the proxies can send players to. Autoscaling uses
                  decision.provisional instead, which also accounts for reserved seats and starting servers.
                format: int32
                minimum: 0
                type: integer
              game:
                description: |-
                  game has the version of a Ready server, and the protocols of all Ready servers. While no server
                  runs, the field keeps its last value until the spec changes.
                minProperties: 1
                properties:
                  protocols:
                    description: |-
                      protocols are the protocol numbers of the clients that may join. With ViaVersion, a game has
                      more than one. The field is unset while they are unknown.
                    items:
                      format: int32
                      minimum: 1
                      type: integer
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  version:
                    description: |-
                      version is the Minecraft version, such as 26.1.2. It is unset if the game does not report a
                      version.
                    maxLength: 64
                    minLength: 1
                    type: string
                type: object
              identitySource:
                description: |-
                  identitySource records how the last Ready server of a Persistent group obtained its players'
                  UUIDs. The value Name means that it derived them from player names. In online mode, you must
                  confirm a change to or from Name.
                enum:
                - Forwarding
                - Name
                - Game
                - OfflineNetwork
                type: string
              integrity:
                description: integrity lists the worlds of a Persistent group that
                  were lost.
                properties:
                  groupUID:
                    description: |-
                      groupUID is the UID of the group that the other fields describe. A status that was copied from
                      another group, for example by a backup tool, is discarded.
                    maxLength: 64
                    minLength: 1
                    type: string
                  losses:
                    description: |-
                      losses lists the worlds that were lost, until they are restored or their loss is acknowledged.
                      A loss at or above replicas is not an Error.
                    items:
                      description: WorldLoss describes a world that was lost.
                      properties:
                        ordinal:
                          description: ordinal is the number of the world.
                          format: int32
                          maximum: 999
                          minimum: 0
                          type: integer
                        reason:
                          description: reason is ClaimLost, WorldShrunk, WorldNotOnClaim
                            or EarlierWorldExists. Later versions may add values.
                          maxLength: 64
                          minLength: 1
                          type: string
                        time:
                          description: time is when the loss was noticed.
                          format: date-time
                          type: string
                      required:
                      - ordinal
                      - reason
                      - time
                      type: object
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                  records:
                    description: |-
                      records identifies the claim of each ordinal, and holds the size of its terrain. The entries are
                      packed, so that 1,000 worlds fit into one object. Only the operator reads them.
                    items:
                      maxLength: 256
                      type: string
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - groupUID
                type: object
              lastDecision:
                description: |-
                  lastDecision describes the latest scaling decision, with its reason and the numbers that it
                  is based on. It is updated when the decision changes.
                maxLength: 1024
                minLength: 1
                type: string
              lastFailureAt:
                description: lastFailureAt is the time of the most recent failed start.
                  It is unset until a start fails.
                format: date-time
                type: string
              lastHungDownloadAt:
                description: |-
                  lastHungDownloadAt is the time of the latest missed startup deadline that was taken out of
                  consecutiveFailures, because the server's output showed a download that hung.
                format: date-time
                type: string
              lastStart:
                description: lastStart describes the last game that started in a Persistent
                  group, even if it never became Ready.
                properties:
                  authentication:
                    description: authentication is Proxy or Game.
                    enum:
                    - Proxy
                    - Game
                    type: string
                  version:
                    description: version is the value of the VERSION variable. It
                      is unset if spec.env did not specify a value.
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - authentication
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status is based on.
                format: int64
                minimum: 0
                type: integer
              observedPodHash:
                description: |-
                  observedPodHash is a digest of the pod settings that this status is based on. Restarting the group
                  also changes it. A new digest resets consecutiveFailures and crashSeries.
                maxLength: 64
                minLength: 1
                type: string
              observedRetry:
                description: |-
                  observedRetry is the last value of the annotation spawnery.cloud/retry that the operator has
                  handled, truncated to 253 characters.
                maxLength: 253
                minLength: 1
                type: string
              onlinePlayers:
                description: onlinePlayers is the total number of players on the servers
                  of this group.
                format: int32
                minimum: 0
                type: integer
              outageAttempts:
                description: |-
                  outageAttempts is the number of attempts since the last counted failure that failed because a
                  download service was unavailable. They delay the next start, but the group never gives up on them.
                format: int32
                minimum: 1
                type: integer
              phase:
                description: phase summarizes the conditions as Pending, Ready or
                  Degraded.
                enum:
                - Pending
                - Ready
                - Degraded
                type: string
              pinnedReplicas:
                description: |-
                  pinnedReplicas is the replicas value of the newest active Exact boost of an Ephemeral group,
                  before maxReplicas is applied. It is unset unless the group is pinned.
                format: int32
                minimum: 0
                type: integer
              pinnedUntil:
                description: |-
                  pinnedUntil is the time at which the Exact boost that pins the group expires. It is unset if
                  the group is not pinned or the boost never expires.
                format: date-time
                type: string
              preferredServers:
                description: |-
                  preferredServers says which servers receive new players first during a RollingUpdate. It is
                  Current once a server with the new spec has been Ready for update.minReadySeconds, and Outdated
                  while a crash has paused the rollout. Otherwise it is unset.
                enum:
                - Current
                - Outdated
                type: string
              queuedPlayers:
                description: queuedPlayers is the number of players in the group's
                  queue. It is unset if there are none.
                format: int32
                minimum: 1
                type: integer
              readyReplicas:
                description: readyReplicas is the number of servers that accept players.
                format: int32
                minimum: 0
                type: integer
              recentCrashes:
                description: |-
                  recentCrashes lists the last five crashes, freezes and failed starts of the group's games, newest
                  first. The games' own error lines are in the ConfigMap spawnery-crashes.
                items:
                  description: Crash records a run of a game that ended unexpectedly.
                    It does not include the game's output.
                  properties:
                    cause:
                      description: |-
                        cause is OutOfMemory, WrongJava, BrokenMod, DownloadFailed, DiskFull, EULANotAccepted,
                        BrokenDataPack, UpgradeAborted, PortUnavailable, Watchdog, TickingEntity, SuspectedMod,
                        StopTimeout or StopFailed. It is
                        unset if the cause is not known.
                      maxLength: 63
                      minLength: 1
                      type: string
                    downloadOutage:
                      description: downloadOutage is true if the cause is DownloadFailed,
                        and the download's service was unavailable.
                      type: boolean
                    exitCode:
                      description: exitCode is the exit code of the game's container.
                        It is unset if the game had not exited.
                      format: int32
                      type: integer
                    outcome:
                      description: outcome says how the run ended. It is never Stop.
                      enum:
                      - FailedStart
                      - Crash
                      - Freeze
                      - Stop
                      - Unready
                      type: string
                    server:
                      description: server is the name of the Server, which may no
                        longer exist.
                      maxLength: 253
                      minLength: 1
                      type: string
                    time:
                      description: time is when the run ended.
                      format: date-time
                      type: string
                  required:
                  - outcome
                  - server
                  - time
                  type: object
                maxItems: 5
                type: array
                x-kubernetes-list-type: atomic
              refusedServer:
                description: |-
                  refusedServer is the Server whose next pod startProblem is about. Another world may still stop if a
                  dry run of its own next pod passes. It is unset if startProblem applies to every world.
                maxLength: 253
                minLength: 1
                type: string
              replicas:
                description: replicas is the current number of servers.
                format: int32
                minimum: 0
                type: integer
              scheduledRestart:
                description: |-
                  scheduledRestart is the state of the scheduled restarts. It is unset unless spec.scheduledRestart
                  is set and valid.
                minProperties: 1
                properties:
                  announcedServer:
                    description: |-
                      announcedServer is the server whose players are being warned of a restart. The cause is the
                      schedule or spec.deferUpdate.maxDelaySeconds.
                    maxLength: 253
                    minLength: 1
                    type: string
                  announcedTime:
                    description: announcedTime is the time at which announcedServer
                      restarts.
                    format: date-time
                    type: string
                  inProgress:
                    description: inProgress is true while servers still have to restart
                      for lastScheduleTime.
                    type: boolean
                  lastRestartTime:
                    description: lastRestartTime is the last time at which the schedule
                      stopped a server.
                    format: date-time
                    type: string
                  lastScheduleTime:
                    description: lastScheduleTime is the last time at which a restart
                      was due.
                    format: date-time
                    type: string
                  nextScheduleTime:
                    description: nextScheduleTime is the next time at which a restart
                      is due.
                    format: date-time
                    type: string
                type: object
              shortRuns:
                description: |-
                  shortRuns counts the consecutive runs of the game that ended soon after it became Ready. A
                  Persistent group has an entry for each such world, and an Ephemeral group has at most one.
                items:
                  description: |-
                    ShortRuns counts the runs of a game that followed each other, and stopped or crashed soon after the
                    game became Ready. A finished round is not counted, and neither is a stop that deletes the pod.
                  properties:
                    count:
                      description: count is the number of runs. It is cleared when
                        the game stays up.
                      format: int32
                      minimum: 1
                      type: integer
                    lastEndedAt:
                      description: lastEndedAt is the time at which the latest of
                        them ended.
                      format: date-time
                      type: string
                    ordinal:
                      description: ordinal is the ordinal of the world. It is unset
                        in an Ephemeral group.
                      format: int32
                      minimum: 0
                      type: integer
                  required:
                  - lastEndedAt
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              sleepingReplicas:
                description: sleepingReplicas is the number of worlds that are asleep.
                  It is unset unless spec.sleep is set.
                format: int32
                minimum: 0
                type: integer
              software:
                description: |-
                  software is what is installed on the newest Ready server, and stays while none runs. New servers of an
                  Ephemeral group get the same, until the spec selects other software or an update is requested.
                minProperties: 1
                properties:
                  build:
                    description: |-
                      build is the build of the server software, the version of the mod loader, or the ID of the
                      modpack's release.
                    maxLength: 64
                    minLength: 1
                    type: string
                  change:
                    description: change describes the last change of a world's software,
                      mods or plugins.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  changedAt:
                    description: changedAt is the time of that change.
                    format: date-time
                    type: string
                  image:
                    description: |-
                      image is the game's image with the digest that its registry has given it. New pods run it. It is set
                      only in a group's status, and only if the node knows such a digest.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  installedAt:
                    description: installedAt is the time at which that build was installed.
                    format: date-time
                    type: string
                  name:
                    description: name is that of the server software or of the modpack,
                      such as Paper.
                    maxLength: 128
                    minLength: 1
                    type: string
                  selection:
                    description: selection is a digest of the installer's arguments
                      that have selected the build. Only the operator reads it.
                    maxLength: 64
                    minLength: 1
                    type: string
                  specHash:
                    description: |-
                      specHash is a digest of the group's image and of the variables that select its software. It is set
                      only in a group's status, and only the operator reads it.
                    maxLength: 64
                    minLength: 1
                    type: string
                  updateProblem:
                    description: updateProblem says why that update has kept some
                      or all of the installed software.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  updatedFor:
                    description: updatedFor is the time of the last request for an
                      update that has been handled.
                    format: date-time
                    type: string
                  usedConfirmations:
                    description: |-
                      usedConfirmations are the last values of the confirm annotations that a world has used. They do not
                      work again.
                    items:
                      maxLength: 128
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  version:
                    description: version is the Minecraft version.
                    maxLength: 64
                    minLength: 1
                    type: string
                type: object
              startProblem:
                description: |-
                  startProblem explains why a Persistent group could not start a world again: its spec is invalid, or
                  the API server has refused the next pod in a dry run. While it is set, running worlds are not replaced,
                  except as refusedServer describes.
                maxLength: 1024
                minLength: 1
                type: string
              updateDeferredSince:
                description: |-
                  updateDeferredSince is the time from which spec.deferUpdate.maxDelaySeconds is measured. It is
                  set while the group has spec.deferUpdate and a server has an old spec.
                format: date-time
                type: string
              updatedReplicas:
                description: updatedReplicas is the number of servers that were created
                  from the current spec.
                format: int32
                minimum: 0
                type: integer
              worlds:
                description: |-
                  worlds has the state of each ordinal below spec.replicas, in order. It is unset unless spec.sleep,
                  spec.privateWorlds or spec.stoppedOrdinals is set.
                items:
                  description: WorldStatus is the state of one ordinal of a Persistent
                    group.
                  properties:
                    awakeUntil:
                      description: |-
                        awakeUntil is the earliest time at which the world may sleep. It is unset if that time is
                        unknown, for example while the world has players.
                      format: date-time
                      type: string
                    claim:
                      description: |-
                        claim is the state of the claim that the world will start on: Usable, Unusable or Lost. Lost means
                        that the claim was deleted, so the next start creates a new world. The field is unset before the
                        first start. Later versions may add values.
                      maxLength: 64
                      minLength: 1
                      type: string
                    delay:
                      description: |-
                        delay says why a Waking world does not start yet: Backup, BackOff, Failed or MaxAwake. It is
                        unset if nothing delays the start. Later versions may add values.
                      maxLength: 64
                      minLength: 1
                      type: string
                    diskUsedPercent:
                      description: |-
                        diskUsedPercent is the last status.disk.usedPercent of the world's Server. It is kept while the
                        world sleeps. It is unset if the disk is shared, or the world is stopped.
                      format: int32
                      maximum: 100
                      minimum: 1
                      type: integer
                    failedAt:
                      description: |-
                        failedAt is the time at which the world's last server failed. The group's back-off delays only
                        worlds that have this field. The field is cleared when the world is Ready or the back-off is
                        reset. It is set only in groups whose worlds can sleep.
                      format: date-time
                      type: string
                    failures:
                      description: |-
                        failures counts the consecutive failed starts of a private world. Each private world has its own
                        back-off.
                      format: int32
                      minimum: 1
                      type: integer
                    lastStartSeconds:
                      description: |-
                        lastStartSeconds is how long the world's last start took, from the creation of its pod until it
                        was Ready. It is unset until a start has succeeded.
                      format: int32
                      minimum: 1
                      type: integer
                    ordinal:
                      description: ordinal is the number of the world.
                      format: int32
                      maximum: 999
                      minimum: 0
                      type: integer
                    outageAttempts:
                      description: outageAttempts is like the group's status.outageAttempts,
                        for a private world.
                      format: int32
                      minimum: 1
                      type: integer
                    protocol:
                      description: |-
                        protocol is the only protocol number that the game accepted when it last ran with the current
                        spec. It is set only if VERSION is a fixed version. Clients with a different protocol do not wake
                        the world.
                      format: int32
                      minimum: 1
                      type: integer
                    reason:
                      description: |-
                        reason says why an Awake or Waking world runs: Players, Window, Requested, Plugin, FirstStart,
                        InvalidSchedule or Idle. It is unset if the group has no spec.sleep. Later versions may add
                        values.
                      maxLength: 64
                      minLength: 1
                      type: string
                    state:
                      description: state is Awake, Waking, Stopping, Failed, Asleep,
                        Stopped or Unassigned. Later versions may add values.
                      maxLength: 64
                      minLength: 1
                      type: string
                    stoppedAt:
                      description: stoppedAt is set while the world has no Server.
                        The world has not run since that time.
                      format: date-time
                      type: string
                    title:
                      description: title is the title of a private world. It is unset
                        while the world has no valid WorldAssignment.
                      maxLength: 40
                      minLength: 1
                      type: string
                    waitingSince:
                      description: waitingSince is set while the delay is MaxAwake.
                        The world that has waited longest starts next.
                      format: date-time
                      type: string
                  required:
                  - ordinal
                  - state
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-type: atomic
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
        - message: spec.volumes must not use a claim of the group's own worlds; mount
            the volume named data
          rule: self.spec.type != 'Persistent' || !has(self.spec.volumes) || !self.spec.volumes.exists(volume,
            has(volume.persistentVolumeClaim) && volume.persistentVolumeClaim.claimName.startsWith(self.metadata.name
            + '-') && volume.persistentVolumeClaim.claimName.substring(self.metadata.name.size()
            + 1).matches('^[0-9]+-data$'))
        - message: storage.existingClaims names the default claim of another ordinal;
            give that ordinal an entry with another claim
          rule: '!has(self.spec.storage) || !has(self.spec.storage.existingClaims)
            || self.spec.storage.existingClaims.all(one, !one.name.startsWith(self.metadata.name
            + ''-'') || !one.name.substring(self.metadata.name.size() + 1).matches(''^(0|[1-9][0-9]{0,2})-data$'')
            || int(one.name.substring(self.metadata.name.size() + 1, one.name.size()
            - 5)) in self.spec.storage.existingClaims.map(other, other.ordinal))'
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
