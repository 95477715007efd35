crds:
  backups.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: backups.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: Backup
        listKind: BackupList
        plural: backups
        shortNames:
        - mcbackup
        singular: backup
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  claimName:
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  ordinal:
                    format: int32
                    maximum: 999
                    minimum: 0
                    type: integer
                  repository:
                    properties:
                      claimName:
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      image:
                        maxLength: 512
                        minLength: 1
                        type: string
                      resources:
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
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                required:
                - groupRef
                type: object
                x-kubernetes-validations:
                - rule: self == oldSelf
                - rule: has(self.ordinal) != has(self.claimName)
              status:
                minProperties: 1
                properties:
                  addedBytes:
                    format: int64
                    minimum: 0
                    type: integer
                  blockedSince:
                    format: date-time
                    type: string
                  claimName:
                    maxLength: 253
                    minLength: 1
                    type: string
                  completedAt:
                    format: date-time
                    type: string
                  conditions:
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
                  content:
                    properties:
                      edit:
                        maxLength: 16
                        minLength: 1
                        type: string
                      editedBytes:
                        format: int64
                        minimum: 1
                        type: integer
                      folder:
                        maxLength: 16
                        minLength: 1
                        type: string
                      id:
                        maxLength: 16
                        minLength: 1
                        type: string
                      imported:
                        type: boolean
                      terrainBytes:
                        format: int64
                        minimum: 1
                        type: integer
                    required:
                    - folder
                    type: object
                  earlierTerrainBytes:
                    format: int64
                    minimum: 1
                    type: integer
                  files:
                    format: int64
                    minimum: 0
                    type: integer
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  phase:
                    enum:
                    - Pending
                    - Running
                    - Succeeded
                    - Failed
                    type: string
                  podName:
                    maxLength: 63
                    minLength: 1
                    type: string
                  repository:
                    maxLength: 507
                    minLength: 1
                    type: string
                  repositoryID:
                    maxLength: 64
                    minLength: 1
                    type: string
                  sizeBytes:
                    format: int64
                    minimum: 0
                    type: integer
                  snapshotID:
                    maxLength: 64
                    minLength: 1
                    type: string
                  snapshotTime:
                    format: date-time
                    type: string
                  software:
                    minProperties: 1
                    properties:
                      image:
                        maxLength: 512
                        minLength: 1
                        type: string
                      variables:
                        additionalProperties:
                          type: string
                        maxProperties: 64
                        type: object
                      version:
                        maxLength: 64
                        minLength: 1
                        type: string
                    type: object
                  startedAt:
                    format: date-time
                    type: string
                type: object
            required:
            - spec
            type: object
            x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 63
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
  externalservers.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: externalservers.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: ExternalServer
        listKind: ExternalServerList
        plural: externalservers
        singular: externalserver
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  address:
                    maxLength: 260
                    minLength: 3
                    type: string
                    x-kubernetes-validations:
                    - rule: self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9.])?|[[][0-9a-f:.]+[]]):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$')
                    - rule: '!self.matches(''^((.*[.])?localhost[.]?|(0|127|169[.]254)[.][0-9.]+|[[](::1?|fe[89ab][0-9a-f]:.*)[]]):[0-9]+$'')'
                  displayName:
                    maxLength: 64
                    minLength: 1
                    type: string
                  forwarding:
                    enum:
                    - Velocity
                    - None
                    type: string
                  forwardingSecretRef:
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  joinPermission:
                    properties:
                      mode:
                        enum:
                        - Required
                        - DenyOnly
                        type: string
                      node:
                        maxLength: 128
                        minLength: 1
                        pattern: ^[a-z0-9_-]+(\.[a-z0-9_-]+)*$
                        type: string
                    required:
                    - mode
                    type: object
                  maxPlayers:
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  networkRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                required:
                - address
                - maxPlayers
                - networkRef
                type: object
                x-kubernetes-validations:
                - rule: has(self.forwardingSecretRef) != (has(self.forwarding) &&
                    self.forwarding == 'None')
              status:
                minProperties: 1
                properties:
                  conditions:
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
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  players:
                    format: int32
                    minimum: 0
                    type: integer
                  podUID:
                    maxLength: 64
                    minLength: 1
                    type: string
                type: object
            required:
            - spec
            type: object
            x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$')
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
  joinrules.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: joinrules.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: JoinRule
        listKind: JoinRuleList
        plural: joinrules
        singular: joinrule
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  addresses:
                    items:
                      maxLength: 49
                      minLength: 2
                      pattern: ^[0-9a-fA-F:.]+(/[1-9][0-9]{0,2})?$
                      type: string
                    maxItems: 1000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  expiresAt:
                    format: date-time
                    type: string
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  maxLength:
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  motd:
                    maxLength: 512
                    minLength: 1
                    type: string
                  names:
                    items:
                      maxLength: 16
                      minLength: 1
                      pattern: ^[!-~]+$
                      type: string
                    maxItems: 1000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  networkRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  players:
                    items:
                      maxLength: 36
                      minLength: 1
                      pattern: ^([A-Za-z0-9_]{1,16}|[.][A-Za-z0-9_]{1,15}|[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12})$
                      type: string
                    maxItems: 1000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  reason:
                    maxLength: 256
                    minLength: 1
                    type: string
                  type:
                    enum:
                    - Ban
                    - Allow
                    - AllowlistOnly
                    - Maintenance
                    - Queue
                    - BanName
                    - AllowName
                    - BanAddress
                    type: string
                required:
                - networkRef
                - type
                type: object
                x-kubernetes-validations:
                - rule: has(self.players) == (self.type in ['Ban', 'Allow'])
                - rule: self.type == 'Maintenance' || has(self.groupRef) == (self.type
                    == 'Queue')
                - rule: '!has(self.motd) || self.type == ''Maintenance'''
                - rule: '!has(self.maxLength) || self.type == ''Queue'''
            required:
            - spec
            type: object
        selectableFields:
        - jsonPath: .spec.type
        - jsonPath: .spec.networkRef.name
        served: true
        storage: true
        subresources: {}
    status:
      acceptedNames:
        kind: ""
        plural: ""
      conditions: null
      storedVersions: null
  networks.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: networks.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: Network
        listKind: NetworkList
        plural: networks
        shortNames:
        - mcnet
        singular: network
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                default:
                  onlineMode: true
                minProperties: 1
                properties:
                  defaults:
                    properties:
                      agentResources:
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
                        - rule: '!has(self.claims)'
                        - rule: '!has(self.limits) || !(''memory'' in self.limits)
                            || quantity(string(self.limits[''memory''])).compareTo(quantity(''128Mi''))
                            >= 0'
                      imagePullSecrets:
                        items:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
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
                      scheduling:
                        properties:
                          affinity:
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
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            type: string
                          tolerations:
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
                      seLinuxLevel:
                        maxLength: 64
                        minLength: 2
                        type: string
                        x-kubernetes-validations:
                        - rule: self.matches('^s[0-9]+(:c[0-9]+([,.]c[0-9]+)*)?$')
                      storagePods:
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                && self[key].size() <= 4096)
                            - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                            - rule: '!(''cluster-autoscaler.kubernetes.io/safe-to-evict''
                                in self) && !(''karpenter.sh/do-not-disrupt'' in self)'
                            - rule: '!self.exists(key, key.matches(''^[^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/''))'
                          labels:
                            additionalProperties:
                              maxLength: 63
                              pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                            - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        type: object
                      user:
                        properties:
                          fsGroup:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          gid:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          policy:
                            default: Fixed
                            enum:
                            - Fixed
                            - Namespace
                            type: string
                          uid:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                        x-kubernetes-validations:
                        - rule: self.policy == 'Fixed' || !(has(self.uid) || has(self.gid)
                            || has(self.fsGroup))
                    type: object
                  forwardingSecretRef:
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  luckPerms:
                    properties:
                      secretRef:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                  maxConcurrentRollouts:
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  networkPolicy:
                    default: Ingress
                    enum:
                    - Ingress
                    - Strict
                    - Disabled
                    type: string
                  networkPolicyEgress:
                    items:
                      properties:
                        cidr:
                          maxLength: 43
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - rule: isCIDR(self) && cidr(self).masked() == cidr(self)
                        ports:
                          items:
                            properties:
                              port:
                                format: int32
                                maximum: 65535
                                minimum: 1
                                type: integer
                              protocol:
                                default: TCP
                                enum:
                                - TCP
                                - UDP
                                type: string
                            required:
                            - port
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-map-keys:
                          - port
                          - protocol
                          x-kubernetes-list-type: map
                      required:
                      - cidr
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - cidr
                    x-kubernetes-list-type: map
                  onlineMode:
                    default: true
                    type: boolean
                  permissions:
                    items:
                      properties:
                        inherits:
                          items:
                            maxLength: 40
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: set
                        name:
                          maxLength: 40
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        permissions:
                          items:
                            maxLength: 128
                            minLength: 1
                            pattern: ^-?(\*|[a-z0-9_-]+(\.[a-z0-9_-]+)*(\.\*)?)$
                            type: string
                          maxItems: 256
                          type: array
                          x-kubernetes-list-type: set
                        players:
                          items:
                            maxLength: 36
                            minLength: 1
                            pattern: ^([A-Za-z0-9_]{1,16}|[.][A-Za-z0-9_]{1,15}|[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12})$
                            type: string
                          maxItems: 256
                          type: array
                          x-kubernetes-list-type: set
                        trustOfflineNames:
                          default: false
                          type: boolean
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
                x-kubernetes-validations:
                - rule: '!has(self.networkPolicyEgress) || self.networkPolicy == ''Strict'''
              status:
                minProperties: 1
                properties:
                  conditions:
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
                  lastHeartbeatTime:
                    format: date-time
                    type: string
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  observedJoinRules:
                    maxLength: 64
                    minLength: 1
                    type: string
                  onlineMode:
                    type: boolean
                  onlinePlayers:
                    format: int32
                    minimum: 0
                    type: integer
                  proxyGroups:
                    format: int32
                    minimum: 0
                    type: integer
                  serverGroups:
                    format: int32
                    minimum: 0
                    type: integer
                type: object
            type: object
            x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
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
  proxygroups.spawnery.cloud:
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
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  config:
                    default:
                      playerLimit: 500
                    minProperties: 1
                    properties:
                      commands:
                        default:
                        - server
                        - send
                        - glist
                        - hub
                        - lobby
                        items:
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
                        type: boolean
                      favicon:
                        properties:
                          key:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[-._a-zA-Z0-9]+$
                            type: string
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - key
                        - name
                        type: object
                      maxHeld:
                        default: 200
                        format: int32
                        maximum: 10000
                        minimum: 1
                        type: integer
                      messages:
                        properties:
                          fallbackLocale:
                            default: en_us
                            maxLength: 16
                            minLength: 2
                            pattern: ^[a-z]{2,8}(_[a-z0-9]{2,8})?$
                            type: string
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      motd:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      playerLimit:
                        default: 500
                        format: int32
                        maximum: 1000000
                        minimum: 1
                        type: integer
                      protocols:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      proxyProtocol:
                        properties:
                          trustedCIDRs:
                            items:
                              maxLength: 43
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: isCIDR(self)
                            maxItems: 64
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: set
                        required:
                        - trustedCIDRs
                        type: object
                      rateLimits:
                        minProperties: 1
                        properties:
                          exemptCIDRs:
                            items:
                              maxLength: 43
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: isCIDR(self)
                            maxItems: 64
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: set
                          loginBurst:
                            default: 20
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          loginsPerSecond:
                            default: 1
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          statusBurst:
                            default: 50
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          statusPerSecond:
                            default: 10
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                        type: object
                      sessionServerLimits:
                        minProperties: 1
                        properties:
                          burst:
                            default: 60
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          requestsPerMinute:
                            default: 60
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                        type: object
                    type: object
                  drain:
                    minProperties: 1
                    properties:
                      timeoutSeconds:
                        format: int32
                        maximum: 604800
                        minimum: 1
                        type: integer
                    type: object
                  expose:
                    properties:
                      clusterIP:
                        properties:
                          address:
                            maxLength: 259
                            minLength: 1
                            pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:[1-9][0-9]{0,4})?$
                            type: string
                        required:
                        - address
                        type: object
                      hostPort:
                        properties:
                          port:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                        required:
                        - port
                        type: object
                      ipFamilyPolicy:
                        enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                        type: string
                      loadBalancer:
                        minProperties: 1
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                && self[key].size() <= 1024)
                            - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                          externalTrafficPolicy:
                            default: Local
                            enum:
                            - Local
                            - Cluster
                            type: string
                          loadBalancerClass:
                            maxLength: 317
                            minLength: 1
                            pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                            type: string
                        type: object
                      nodePort:
                        properties:
                          externalTrafficPolicy:
                            default: Local
                            enum:
                            - Local
                            - Cluster
                            type: string
                          port:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                        required:
                        - port
                        type: object
                      type:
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
                    - rule: has(self.clusterIP) == (self.type == 'ClusterIP')
                    - rule: has(self.nodePort) == (self.type == 'NodePort')
                    - rule: has(self.hostPort) == (self.type == 'HostPort')
                    - rule: '!has(self.loadBalancer) || self.type == ''LoadBalancer'''
                    - rule: 'self.type != ''LoadBalancer'' || oldSelf.type != ''LoadBalancer''
                        || (has(self.loadBalancer) && has(self.loadBalancer.loadBalancerClass)
                        ? self.loadBalancer.loadBalancerClass : ''-'') == (has(oldSelf.loadBalancer)
                        && has(oldSelf.loadBalancer.loadBalancerClass) ? oldSelf.loadBalancer.loadBalancerClass
                        : ''-'')'
                  image:
                    maxLength: 512
                    minLength: 1
                    type: string
                  networkRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                  podMetadata:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 4096)
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                        - rule: '!(''cluster-autoscaler.kubernetes.io/safe-to-evict''
                            in self) && !(''karpenter.sh/do-not-disrupt'' in self)'
                        - rule: '!self.exists(key, key.matches(''^[^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/''))'
                      labels:
                        additionalProperties:
                          maxLength: 63
                          pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                    type: object
                  replicas:
                    default: 1
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  resources:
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
                    properties:
                      allowedGroups:
                        items:
                          maxLength: 40
                          minLength: 1
                          type: string
                        maxItems: 256
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                      fallbackGroups:
                        items:
                          maxLength: 40
                          minLength: 1
                          type: string
                        maxItems: 16
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                      forcedHosts:
                        items:
                          properties:
                            groups:
                              items:
                                maxLength: 40
                                minLength: 1
                                type: string
                              maxItems: 16
                              minItems: 1
                              type: array
                              x-kubernetes-list-type: atomic
                            host:
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: self.matches(r'^([*][.])?[0-9\p{Ll}\p{Lo}]([-0-9\p{Ll}\p{Lo}\p{M}]*[0-9\p{Ll}\p{Lo}\p{M}])?([.][0-9\p{Ll}\p{Lo}]([-0-9\p{Ll}\p{Lo}\p{M}]*[0-9\p{Ll}\p{Lo}\p{M}])?)*$')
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
                        format: int32
                        maximum: 3600
                        minimum: 0
                        type: integer
                      refuseUnknownHosts:
                        type: boolean
                      strategy:
                        default: Spread
                        enum:
                        - Spread
                        - Fill
                        - Adaptive
                        type: string
                    required:
                    - fallbackGroups
                    type: object
                  scaling:
                    properties:
                      maxReplicas:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      minReplicas:
                        default: 1
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      playersPerProxy:
                        format: int32
                        maximum: 1000000
                        minimum: 1
                        type: integer
                      scaleDownStabilizationSeconds:
                        default: 300
                        format: int32
                        maximum: 86400
                        minimum: 10
                        type: integer
                    required:
                    - maxReplicas
                    - playersPerProxy
                    type: object
                    x-kubernetes-validations:
                    - rule: self.minReplicas <= self.maxReplicas
                  scheduling:
                    properties:
                      affinity:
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
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        type: string
                      tolerations:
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
                    minProperties: 1
                    properties:
                      minReadySeconds:
                        format: int32
                        maximum: 3600
                        minimum: 0
                        type: integer
                      transfer:
                        enum:
                        - Enabled
                        - Disabled
                        type: string
                      transferAddress:
                        maxLength: 259
                        minLength: 1
                        pattern: ^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([-.A-Za-z0-9]*[A-Za-z0-9])?)(:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?$
                        type: string
                      transfersPerSecond:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      withdrawSeconds:
                        format: int32
                        maximum: 300
                        minimum: 0
                        type: integer
                    type: object
                  upstream:
                    properties:
                      entries:
                        items:
                          properties:
                            group:
                              maxLength: 40
                              minLength: 1
                              type: string
                            name:
                              maxLength: 40
                              minLength: 1
                              pattern: ^[a-z0-9][a-z0-9_-]*$
                              type: string
                              x-kubernetes-validations:
                              - rule: '!self.matches(''^(try|network-[0-9]+)$'')'
                            port:
                              format: int32
                              maximum: 65535
                              minimum: 1024
                              type: integer
                              x-kubernetes-validations:
                              - rule: self != 25565 && self != 8080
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
                        - rule: self.all(a, self.exists_one(b, a.port == b.port))
                      secretRef:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      trustedCIDRs:
                        items:
                          maxLength: 43
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - rule: isCIDR(self)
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
                - rule: has(self.upstream) == has(oldSelf.upstream)
                - rule: '!has(self.upstream) || !has(self.config.proxyProtocol)'
                - rule: '!has(self.upstream) || !has(self.config.sessionServerLimits)'
                - rule: '!has(self.upstream) || !has(self.update) || !has(self.update.transferAddress)'
              status:
                minProperties: 1
                properties:
                  address:
                    maxLength: 259
                    minLength: 1
                    type: string
                  conditions:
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
                    format: int32
                    minimum: 0
                    type: integer
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  phase:
                    enum:
                    - Pending
                    - Ready
                    - Degraded
                    type: string
                  readyReplicas:
                    format: int32
                    minimum: 0
                    type: integer
                  scaling:
                    properties:
                      desiredReplicas:
                        format: int32
                        minimum: 1
                        type: integer
                      message:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      reason:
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
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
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
  restores.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: restores.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: Restore
        listKind: RestoreList
        plural: restores
        shortNames:
        - mcrestore
        singular: restore
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  claimName:
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  drill:
                    type: boolean
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  listWorlds:
                    type: boolean
                  paths:
                    items:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  repository:
                    properties:
                      claimName:
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      image:
                        maxLength: 512
                        minLength: 1
                        type: string
                      resources:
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
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - rule: quantity(string(self)).isGreaterThan(quantity('0'))
                  source:
                    minProperties: 1
                    properties:
                      before:
                        format: date-time
                        type: string
                      group:
                        maxLength: 40
                        minLength: 1
                        type: string
                      namespace:
                        maxLength: 63
                        minLength: 1
                        type: string
                      ordinal:
                        format: int32
                        maximum: 999
                        minimum: 0
                        type: integer
                      snapshotID:
                        maxLength: 64
                        minLength: 8
                        pattern: ^[0-9a-f]+$
                        type: string
                      title:
                        maxLength: 40
                        minLength: 1
                        pattern: ^[a-z0-9_][a-z0-9_-]*$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - rule: has(self.snapshotID) != has(self.ordinal)
                    - rule: '!has(self.snapshotID) || !(has(self.before) || has(self.group)
                        || has(self.__namespace__))'
                  storageClassName:
                    maxLength: 253
                    minLength: 0
                    type: string
                  targetOrdinal:
                    format: int32
                    maximum: 999
                    minimum: 0
                    type: integer
                required:
                - groupRef
                - source
                type: object
                x-kubernetes-validations:
                - rule: self == oldSelf
              status:
                minProperties: 1
                properties:
                  blockedSince:
                    format: date-time
                    type: string
                  claimName:
                    maxLength: 253
                    minLength: 1
                    type: string
                  completedAt:
                    format: date-time
                    type: string
                  conditions:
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
                  files:
                    format: int64
                    minimum: 0
                    type: integer
                  joinRulesOrigin:
                    maxLength: 64
                    minLength: 1
                    type: string
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  phase:
                    enum:
                    - Pending
                    - Running
                    - Succeeded
                    - Failed
                    type: string
                  podName:
                    maxLength: 63
                    minLength: 1
                    type: string
                  repository:
                    maxLength: 507
                    minLength: 1
                    type: string
                  repositoryID:
                    maxLength: 64
                    minLength: 1
                    type: string
                  sizeBytes:
                    format: int64
                    minimum: 0
                    type: integer
                  snapshotID:
                    maxLength: 64
                    minLength: 1
                    type: string
                  snapshotTime:
                    format: date-time
                    type: string
                  software:
                    minProperties: 1
                    properties:
                      image:
                        maxLength: 512
                        minLength: 1
                        type: string
                      variables:
                        additionalProperties:
                          type: string
                        maxProperties: 64
                        type: object
                      version:
                        maxLength: 64
                        minLength: 1
                        type: string
                    type: object
                  startedAt:
                    format: date-time
                    type: string
                  warning:
                    maxLength: 2048
                    minLength: 1
                    type: string
                  worlds:
                    items:
                      properties:
                        ordinal:
                          format: int32
                          maximum: 999
                          minimum: 0
                          type: integer
                        players:
                          items:
                            maxLength: 36
                            minLength: 1
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                        snapshotID:
                          maxLength: 64
                          minLength: 1
                          type: string
                        title:
                          maxLength: 40
                          minLength: 1
                          type: string
                      required:
                      - ordinal
                      - snapshotID
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
            required:
            - spec
            type: object
            x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 63
            - rule: 'has(self.spec.claimName) ? !self.spec.claimName.matches(''-[0-9]+-data$'')
                : !self.metadata.name.matches(''-[0-9]+-data$'')'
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
  scaleboosts.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: scaleboosts.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: ScaleBoost
        listKind: ScaleBoostList
        plural: scaleboosts
        shortNames:
        - boost
        - boosts
        singular: scaleboost
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  expiresAt:
                    format: date-time
                    type: string
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  mode:
                    default: Add
                    enum:
                    - Add
                    - Exact
                    type: string
                  replicas:
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                required:
                - groupRef
                - replicas
                type: object
                x-kubernetes-validations:
                - rule: self.mode != 'Add' || self.replicas >= 1
            required:
            - spec
            type: object
        served: true
        storage: true
        subresources: {}
    status:
      acceptedNames:
        kind: ""
        plural: ""
      conditions: null
      storedVersions: null
  servergroups.spawnery.cloud:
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
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                properties:
                  generateName:
                    maxLength: 253
                    type: string
                  name:
                    maxLength: 253
                    type: string
                type: object
              spec:
                properties:
                  agentResources:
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
                    - rule: '!has(self.claims)'
                    - rule: '!has(self.limits) || !(''memory'' in self.limits) ||
                        quantity(string(self.limits[''memory''])).compareTo(quantity(''128Mi''))
                        >= 0'
                  args:
                    items:
                      maxLength: 16384
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  backup:
                    properties:
                      beforeImageChange:
                        type: boolean
                      drillSchedule:
                        maxLength: 128
                        minLength: 1
                        type: string
                      exclude:
                        items:
                          maxLength: 253
                          minLength: 1
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      keep:
                        default: 7
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      keepDaily:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      keepMonthly:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      keepWeekly:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      repository:
                        properties:
                          claimName:
                            maxLength: 253
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          image:
                            maxLength: 512
                            minLength: 1
                            type: string
                          resources:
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
                            properties:
                              name:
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
                        maxLength: 128
                        minLength: 1
                        type: string
                      timeZone:
                        maxLength: 64
                        minLength: 1
                        type: string
                    required:
                    - repository
                    type: object
                  command:
                    items:
                      maxLength: 16384
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  configOverlay:
                    items:
                      properties:
                        configMap:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        items:
                          items:
                            properties:
                              key:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[-._a-zA-Z0-9]+$
                                type: string
                              path:
                                maxLength: 255
                                minLength: 1
                                pattern: ^[^/]+(/[^/]+)*$
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.split(''/'').exists(part, part == ''..''
                                    || part == ''.'')'
                                - rule: self != 'eula.txt'
                                - rule: '!self.contains(''.spawnery-'')'
                              unknownKeys:
                                default: Refuse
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
                    properties:
                      maxDelaySeconds:
                        format: int32
                        maximum: 2592000
                        minimum: 1
                        type: integer
                      until:
                        enum:
                        - Empty
                        - Asleep
                        type: string
                    required:
                    - until
                    type: object
                  displayName:
                    maxLength: 64
                    minLength: 1
                    type: string
                  drain:
                    default:
                      timeoutSeconds: 60
                    minProperties: 1
                    properties:
                      returnSeconds:
                        format: int32
                        maximum: 3600
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        default: 60
                        format: int32
                        maximum: 604800
                        minimum: 1
                        type: integer
                    type: object
                  enforcePlayableSlots:
                    default: false
                    type: boolean
                  env:
                    items:
                      properties:
                        fieldRef:
                          properties:
                            fieldPath:
                              maxLength: 341
                              minLength: 1
                              pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                              type: string
                          required:
                          - fieldPath
                          type: object
                        name:
                          maxLength: 128
                          minLength: 1
                          pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                          type: string
                        value:
                          maxLength: 4096
                          minLength: 0
                          type: string
                        valueFrom:
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                            secretKeyRef:
                              properties:
                                key:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              - name
                              type: object
                          type: object
                          x-kubernetes-validations:
                          - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - rule: '!self.name.startsWith(''SPAWNERY_'')'
                      - rule: '!self.name.startsWith(''MANAGEMENT_SERVER_'')'
                      - rule: '!(self.name in [''EULA'', ''SERVER_PORT'', ''SERVER_IP'',
                          ''ONLINE_MODE'', ''MAX_PLAYERS'', ''ENABLE_STATUS'', ''STOP_DURATION'',
                          ''ENABLE_AUTOPAUSE'', ''ENABLE_AUTOSTOP'', ''PREVENT_PROXY_CONNECTIONS'',
                          ''ACCEPTS_TRANSFERS'', ''NETWORK_COMPRESSION_THRESHOLD'',
                          ''PAPER_VELOCITY_SECRET''])'
                      - rule: '!(has(self.value) && has(self.valueFrom))'
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  envFrom:
                    items:
                      properties:
                        configMapRef:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              type: boolean
                          required:
                          - name
                          type: object
                        prefix:
                          maxLength: 64
                          minLength: 1
                          pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                          type: string
                          x-kubernetes-validations:
                          - rule: '!self.startsWith(''SPAWNERY_'')'
                        secretRef:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              type: boolean
                          required:
                          - name
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0)
                          == 1
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  expose:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 1024)
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                      confirmBypass:
                        type: boolean
                      externalTrafficPolicy:
                        enum:
                        - Local
                        - Cluster
                        type: string
                      loadBalancerClass:
                        maxLength: 317
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                        type: string
                      nodePort:
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      port:
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      ports:
                        items:
                          properties:
                            name:
                              maxLength: 15
                              minLength: 1
                              type: string
                            nodePort:
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            port:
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
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - rule: self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy)
                        || has(self.nodePort) || has(self.ports) && self.ports.exists(port,
                        has(port.nodePort)))
                  failedRetentionSeconds:
                    default: 3600
                    format: int32
                    maximum: 604800
                    minimum: 0
                    type: integer
                  image:
                    maxLength: 512
                    minLength: 1
                    type: string
                  imagePullPolicy:
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  initContainers:
                    items:
                      properties:
                        args:
                          items:
                            maxLength: 16384
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        command:
                          items:
                            maxLength: 16384
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        env:
                          items:
                            properties:
                              fieldRef:
                                properties:
                                  fieldPath:
                                    maxLength: 341
                                    minLength: 1
                                    pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                                    type: string
                                required:
                                - fieldPath
                                type: object
                              name:
                                maxLength: 128
                                minLength: 1
                                pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                                type: string
                              value:
                                maxLength: 4096
                                minLength: 0
                                type: string
                              valueFrom:
                                properties:
                                  configMapKeyRef:
                                    properties:
                                      key:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      name:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    - name
                                    type: object
                                  secretKeyRef:
                                    properties:
                                      key:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      name:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    - name
                                    type: object
                                type: object
                                x-kubernetes-validations:
                                - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                            required:
                            - name
                            type: object
                            x-kubernetes-validations:
                            - rule: '!self.name.startsWith(''SPAWNERY_'')'
                            - rule: '!(has(self.value) && has(self.valueFrom))'
                          maxItems: 64
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        envFrom:
                          items:
                            properties:
                              configMapRef:
                                properties:
                                  name:
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - name
                                type: object
                              prefix:
                                maxLength: 64
                                minLength: 1
                                pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.startsWith(''SPAWNERY_'')'
                              secretRef:
                                properties:
                                  name:
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0)
                                == 1
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
                        imagePullPolicy:
                          enum:
                          - Always
                          - IfNotPresent
                          - Never
                          type: string
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                          x-kubernetes-validations:
                          - rule: '!(self in [''install'', ''template'', ''prepare'',
                              ''agent'', ''server'']) && !self.startsWith(''spawnery-'')'
                        resources:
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
                          - rule: '!has(self.claims)'
                        volumeMounts:
                          items:
                            properties:
                              mountPath:
                                maxLength: 255
                                minLength: 2
                                pattern: ^(/[^/:]+)+$
                                type: string
                                x-kubernetes-validations:
                                - rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                                - rule: '!self.matches(''/[.][.]?(/|$)'')'
                              name:
                                maxLength: 63
                                minLength: 1
                                type: string
                              readOnly:
                                type: boolean
                              subPath:
                                maxLength: 255
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                              subPathExpr:
                                maxLength: 255
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                            required:
                            - mountPath
                            - name
                            type: object
                            x-kubernetes-validations:
                            - rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0)
                                <= 1
                          maxItems: 32
                          type: array
                          x-kubernetes-list-map-keys:
                          - mountPath
                          x-kubernetes-list-type: map
                        workingDir:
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
                    properties:
                      mode:
                        enum:
                        - Required
                        - DenyOnly
                        type: string
                      node:
                        maxLength: 128
                        minLength: 1
                        pattern: ^[a-z0-9_-]+(\.[a-z0-9_-]+)*$
                        type: string
                    required:
                    - mode
                    type: object
                  maxPlayers:
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  mounts:
                    items:
                      properties:
                        configMap:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        mountPath:
                          maxLength: 255
                          minLength: 2
                          pattern: ^(/[^/:]+)+$
                          type: string
                        secret:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        subPath:
                          maxLength: 253
                          minLength: 1
                          pattern: ^[-._a-zA-Z0-9]+$
                          type: string
                      required:
                      - mountPath
                      type: object
                      x-kubernetes-validations:
                      - rule: has(self.secret) != has(self.configMap)
                      - rule: self.mountPath != '/spawnery' && !self.mountPath.startsWith('/spawnery/')
                      - rule: '!self.mountPath.split(''/'').exists(part, part == ''..''
                          || part == ''.'')'
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - mountPath
                    x-kubernetes-list-type: map
                  networkRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                  playableSlots:
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  podMetadata:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 4096)
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                        - rule: '!(''cluster-autoscaler.kubernetes.io/safe-to-evict''
                            in self) && !(''karpenter.sh/do-not-disrupt'' in self)'
                        - rule: '!self.exists(key, key.matches(''^[^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/''))'
                      labels:
                        additionalProperties:
                          maxLength: 63
                          pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                    type: object
                  ports:
                    items:
                      properties:
                        from:
                          default: Cluster
                          enum:
                          - Cluster
                          - Anywhere
                          type: string
                        name:
                          maxLength: 15
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]+(-[a-z0-9]+)*$') && self.matches('[a-z]')
                          - rule: '!(self in [''minecraft'', ''agent''])'
                        port:
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        protocol:
                          default: TCP
                          enum:
                          - TCP
                          - UDP
                          type: string
                      required:
                      - name
                      - port
                      type: object
                      x-kubernetes-validations:
                      - rule: self.protocol != 'TCP' || !(self.port in [9357, 9358,
                          25585, 25586])
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - rule: self.all(one, self.exists_one(other, other.port == one.port
                        && other.protocol == one.protocol))
                  privateWorlds:
                    properties:
                      assignedBy:
                        items:
                          maxLength: 40
                          minLength: 1
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: set
                      maxAwake:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - maxAwake
                    type: object
                  replicas:
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                  resources:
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
                    type: boolean
                  routingStrategy:
                    enum:
                    - Spread
                    - Fill
                    - Adaptive
                    type: string
                  scaling:
                    properties:
                      consolidation:
                        default: Disabled
                        enum:
                        - Disabled
                        - Enabled
                        - Reversible
                        type: string
                      maxReplicas:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      minReplicas:
                        format: int32
                        maximum: 1000
                        minimum: 0
                        type: integer
                      scaleDownStabilizationSeconds:
                        default: 300
                        format: int32
                        maximum: 604800
                        minimum: 0
                        type: integer
                      schedules:
                        items:
                          properties:
                            durationSeconds:
                              format: int32
                              maximum: 604800
                              minimum: 1
                              type: integer
                            name:
                              maxLength: 32
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                            replicas:
                              format: int32
                              maximum: 1000
                              minimum: 1
                              type: integer
                            schedule:
                              maxLength: 128
                              minLength: 1
                              type: string
                            spareSlots:
                              format: int32
                              maximum: 1000000
                              minimum: 1
                              type: integer
                            timeZone:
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
                    - rule: self.minReplicas <= self.maxReplicas
                  scheduledRestart:
                    properties:
                      onlyWhenEmpty:
                        type: boolean
                      schedule:
                        maxLength: 128
                        minLength: 1
                        type: string
                      timeZone:
                        maxLength: 64
                        minLength: 1
                        type: string
                      warningSeconds:
                        default: 300
                        format: int32
                        maximum: 1800
                        minimum: 0
                        type: integer
                    required:
                    - schedule
                    type: object
                  scheduling:
                    properties:
                      affinity:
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
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        type: string
                      tolerations:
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
                    minProperties: 1
                    properties:
                      acceptEula:
                        default: false
                        type: boolean
                      authentication:
                        enum:
                        - Proxy
                        - Game
                        type: string
                      dataDir:
                        default: /data
                        maxLength: 255
                        minLength: 2
                        pattern: ^(/[^/:]+)+$
                        type: string
                        x-kubernetes-validations:
                        - rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                        - rule: '!self.split(''/'').exists(part, part == ''..'' ||
                            part == ''.'')'
                      flavor:
                        default: Paper
                        enum:
                        - Paper
                        - Vanilla
                        - Fabric
                        - Custom
                        type: string
                      forwarding:
                        default: Velocity
                        enum:
                        - Velocity
                        - None
                        type: string
                      managementServer:
                        enum:
                        - Enabled
                        - Disabled
                        type: string
                      overlayEnv:
                        items:
                          maxLength: 128
                          minLength: 1
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: set
                      port:
                        default: 25565
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                        x-kubernetes-validations:
                        - rule: self != 9357 && self != 9358
                      properties:
                        additionalProperties:
                          type: string
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 64 && self[key].size()
                            <= 1024)
                        - rule: self.all(key, !(key in ['server-port', 'server-ip',
                            'online-mode', 'max-players', 'enable-status', 'prevent-proxy-connections',
                            'accepts-transfers', 'network-compression-threshold'])
                            && !key.startsWith('management-server-'))
                      readinessGates:
                        items:
                          maxLength: 32
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        maxItems: 8
                        type: array
                        x-kubernetes-list-type: set
                      template:
                        items:
                          properties:
                            fromGameImage:
                              maxLength: 255
                              minLength: 2
                              pattern: ^(/[^/]+)+$
                              type: string
                              x-kubernetes-validations:
                              - rule: '!self.split(''/'').exists(part, part == ''..''
                                  || part == ''.'')'
                              - rule: '!self.matches(''^/(proc|sys|dev|spawnery)(/|$)'')'
                            image:
                              maxLength: 512
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: self.matches('^[^@ ]+@sha256:[a-f0-9]{64}$')
                            mode:
                              enum:
                              - IfMissing
                              - Always
                              type: string
                            path:
                              maxLength: 255
                              minLength: 2
                              pattern: ^(/[^/]+)+$
                              type: string
                              x-kubernetes-validations:
                              - rule: '!self.split(''/'').exists(part, part == ''..''
                                  || part == ''.'')'
                            persistentVolumeClaim:
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                          type: object
                          x-kubernetes-validations:
                          - rule: '!has(self.path) || !has(self.fromGameImage)'
                          - rule: (has(self.image)?1:0)+(has(self.fromGameImage)?1:0)+(has(self.persistentVolumeClaim)?1:0)
                              == 1
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                      user:
                        properties:
                          fsGroup:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          gid:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          policy:
                            default: Fixed
                            enum:
                            - Fixed
                            - Namespace
                            type: string
                          uid:
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                        x-kubernetes-validations:
                        - rule: self.policy == 'Fixed' || !(has(self.uid) || has(self.gid)
                            || has(self.fsGroup))
                    type: object
                    x-kubernetes-validations:
                    - rule: self.flavor != 'Vanilla' || self.forwarding == 'None'
                  service:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 1024)
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                      externalTrafficPolicy:
                        enum:
                        - Local
                        - Cluster
                        type: string
                      loadBalancerClass:
                        maxLength: 317
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                        type: string
                      ports:
                        items:
                          properties:
                            name:
                              maxLength: 15
                              minLength: 1
                              type: string
                            nodePort:
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            port:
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
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    required:
                    - ports
                    type: object
                    x-kubernetes-validations:
                    - rule: self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy)
                        || self.ports.exists(port, has(port.nodePort)))
                  serviceAccountName:
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - rule: self.matches('^spawnery-game-[-a-z0-9]*[a-z0-9]$')
                  sidecars:
                    items:
                      properties:
                        args:
                          items:
                            maxLength: 16384
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        command:
                          items:
                            maxLength: 16384
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        env:
                          items:
                            properties:
                              fieldRef:
                                properties:
                                  fieldPath:
                                    maxLength: 341
                                    minLength: 1
                                    pattern: ^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$
                                    type: string
                                required:
                                - fieldPath
                                type: object
                              name:
                                maxLength: 128
                                minLength: 1
                                pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                                type: string
                              value:
                                maxLength: 4096
                                minLength: 0
                                type: string
                              valueFrom:
                                properties:
                                  configMapKeyRef:
                                    properties:
                                      key:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      name:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    - name
                                    type: object
                                  secretKeyRef:
                                    properties:
                                      key:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      name:
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    - name
                                    type: object
                                type: object
                                x-kubernetes-validations:
                                - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                            required:
                            - name
                            type: object
                            x-kubernetes-validations:
                            - rule: '!self.name.startsWith(''SPAWNERY_'')'
                            - rule: '!(has(self.value) && has(self.valueFrom))'
                          maxItems: 64
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        envFrom:
                          items:
                            properties:
                              configMapRef:
                                properties:
                                  name:
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - name
                                type: object
                              prefix:
                                maxLength: 64
                                minLength: 1
                                pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.startsWith(''SPAWNERY_'')'
                              secretRef:
                                properties:
                                  name:
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - name
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - rule: (has(self.secretRef)?1:0)+(has(self.configMapRef)?1:0)
                                == 1
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
                        imagePullPolicy:
                          enum:
                          - Always
                          - IfNotPresent
                          - Never
                          type: string
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                          x-kubernetes-validations:
                          - rule: '!(self in [''install'', ''template'', ''prepare'',
                              ''agent'', ''server'']) && !self.startsWith(''spawnery-'')'
                        resources:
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
                          - rule: '!has(self.claims)'
                        volumeMounts:
                          items:
                            properties:
                              mountPath:
                                maxLength: 255
                                minLength: 2
                                pattern: ^(/[^/:]+)+$
                                type: string
                                x-kubernetes-validations:
                                - rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                                - rule: '!self.matches(''/[.][.]?(/|$)'')'
                              name:
                                maxLength: 63
                                minLength: 1
                                type: string
                              readOnly:
                                type: boolean
                              subPath:
                                maxLength: 255
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                              subPathExpr:
                                maxLength: 255
                                minLength: 1
                                type: string
                                x-kubernetes-validations:
                                - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                            required:
                            - mountPath
                            - name
                            type: object
                            x-kubernetes-validations:
                            - rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0)
                                <= 1
                          maxItems: 32
                          type: array
                          x-kubernetes-list-map-keys:
                          - mountPath
                          x-kubernetes-list-type: map
                        workingDir:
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
                    properties:
                      afterSeconds:
                        format: int32
                        maximum: 604800
                        minimum: 1
                        type: integer
                      awake:
                        items:
                          properties:
                            durationSeconds:
                              format: int32
                              maximum: 604800
                              minimum: 1
                              type: integer
                            schedule:
                              maxLength: 128
                              minLength: 1
                              type: string
                            timeZone:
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
                    format: int32
                    maximum: 604800
                    minimum: 180
                    type: integer
                  startupDeadlineSeconds:
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                  stoppedOrdinals:
                    items:
                      format: int32
                      maximum: 999
                      minimum: 0
                      type: integer
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: set
                  storage:
                    properties:
                      accessModes:
                        default:
                        - ReadWriteOnce
                        items:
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
                        - rule: self == oldSelf
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 1024)
                        - rule: '!self.exists(key, key.matches(''^([^/]*[.])?(kubernetes[.]io|k8s[.]io|spawnery[.]cloud)/''))'
                      existingClaims:
                        items:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            ordinal:
                              format: int32
                              maximum: 999
                              minimum: 0
                              type: integer
                            subPath:
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - rule: '!self.matches(''(^|/)[.]{0,2}(/|$)'')'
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
                        - rule: self.all(one, self.exists_one(other, other.name ==
                            one.name))
                      size:
                        anyOf:
                        - type: integer
                        - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - rule: quantity(string(self)).isGreaterThan(quantity('0'))
                        - rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                            >= 0
                      storageClassName:
                        maxLength: 253
                        minLength: 0
                        type: string
                    required:
                    - size
                    type: object
                    x-kubernetes-validations:
                    - rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                        && (!has(self.storageClassName) || self.storageClassName ==
                        oldSelf.storageClassName)
                  terminationGracePeriodSeconds:
                    default: 60
                    format: int32
                    maximum: 604800
                    minimum: 1
                    type: integer
                  type:
                    enum:
                    - Ephemeral
                    - Persistent
                    type: string
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                  update:
                    minProperties: 1
                    properties:
                      maxStaleSeconds:
                        default: 0
                        format: int32
                        maximum: 604800
                        minimum: 0
                        type: integer
                      maxUnavailable:
                        default: 1
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      minAvailable:
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      minReadySeconds:
                        format: int32
                        maximum: 86400
                        minimum: 0
                        type: integer
                      strategy:
                        default: RollingUpdate
                        enum:
                        - RollingUpdate
                        - WhenEmpty
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - rule: self.strategy != 'WhenEmpty' || self.maxStaleSeconds ==
                        0
                  volumeMounts:
                    items:
                      properties:
                        mountPath:
                          maxLength: 255
                          minLength: 2
                          pattern: ^(/[^/:]+)+$
                          type: string
                          x-kubernetes-validations:
                          - rule: self != '/spawnery' && !self.startsWith('/spawnery/')
                          - rule: '!self.matches(''/[.][.]?(/|$)'')'
                        name:
                          maxLength: 63
                          minLength: 1
                          type: string
                        readOnly:
                          type: boolean
                        subPath:
                          maxLength: 255
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                        subPathExpr:
                          maxLength: 255
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - rule: '!self.matches(''^/|(^|/)[.][.](/|$)'')'
                      required:
                      - mountPath
                      - name
                      type: object
                      x-kubernetes-validations:
                      - rule: (has(self.subPath)?1:0)+(has(self.subPathExpr)?1:0)
                          <= 1
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - mountPath
                    x-kubernetes-list-type: map
                  volumes:
                    items:
                      properties:
                        configMap:
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                            optional:
                              type: boolean
                          required:
                          - name
                          type: object
                        emptyDir:
                          properties:
                            medium:
                              enum:
                              - Memory
                              type: string
                            sizeLimit:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                          type: object
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                          x-kubernetes-validations:
                          - rule: '!self.matches(''^(data|tmp|spawnery-.*|(mount|layer|overlay)-[0-9]+)$'')'
                        persistentVolumeClaim:
                          properties:
                            claimName:
                              maxLength: 253
                              minLength: 1
                              type: string
                            readOnly:
                              type: boolean
                          required:
                          - claimName
                          type: object
                        secret:
                          properties:
                            optional:
                              type: boolean
                            secretName:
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
                      - rule: (has(self.emptyDir)?1:0)+(has(self.persistentVolumeClaim)?1:0)+(has(self.secret)?1:0)+(has(self.configMap)?1:0)
                          == 1
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - rule: self.all(one, !has(one.persistentVolumeClaim) || self.exists_one(other,
                        has(other.persistentVolumeClaim) && other.persistentVolumeClaim.claimName
                        == one.persistentVolumeClaim.claimName))
                required:
                - image
                - maxPlayers
                - networkRef
                - type
                type: object
                x-kubernetes-validations:
                - rule: '!has(self.playableSlots) || self.playableSlots <= self.maxPlayers'
                - rule: has(self.scaling) == (self.type == 'Ephemeral')
                - rule: has(self.replicas) == (self.type == 'Persistent')
                - rule: has(self.storage) == (self.type == 'Persistent')
                - rule: '!has(self.update) || self.type == ''Ephemeral'''
                - rule: '!has(self.update) || !has(self.update.minAvailable) || !has(self.scaling)
                    || self.update.minAvailable < self.scaling.maxReplicas'
                - rule: '!has(self.ports) || !self.ports.exists(one, one.protocol
                    == ''TCP'' && one.port == self.server.port)'
                - rule: '!has(self.mounts) || self.mounts.all(mount, mount.mountPath
                    != self.server.dataDir && !self.server.dataDir.startsWith(mount.mountPath
                    + ''/''))'
                - rule: '!has(self.server.overlayEnv) || self.server.overlayEnv.all(name,
                    has(self.env) && self.env.exists(variable, variable.name == name))'
                - rule: self.server.flavor != 'Fabric' || self.server.forwarding !=
                    'Velocity' || !has(self.env) || !self.env.exists(variable, variable.name.startsWith('FABRIC_PROXY_SECRET'))
                - rule: '!has(self.volumeMounts) || self.volumeMounts.all(mount, mount.name
                    == ''data'' || has(self.volumes) && self.volumes.exists(volume,
                    volume.name == mount.name))'
                - rule: '!has(self.initContainers) || self.initContainers.all(one,
                    !has(one.volumeMounts) || one.volumeMounts.all(mount, mount.name
                    == ''data'' || has(self.volumes) && self.volumes.exists(volume,
                    volume.name == mount.name)))'
                - rule: '!has(self.sidecars) || self.sidecars.all(one, !has(one.volumeMounts)
                    || one.volumeMounts.all(mount, mount.name == ''data'' || has(self.volumes)
                    && self.volumes.exists(volume, volume.name == mount.name)))'
                - rule: '!has(self.initContainers) || !has(self.sidecars) || !self.sidecars.exists(one,
                    self.initContainers.exists(other, other.name == one.name))'
                - rule: '!has(self.volumes) || !has(self.server.template) || !self.volumes.exists(volume,
                    has(volume.persistentVolumeClaim) && self.server.template.exists(layer,
                    has(layer.persistentVolumeClaim) && layer.persistentVolumeClaim.name
                    == volume.persistentVolumeClaim.claimName))'
                - rule: '!has(self.service) || self.service.ports.all(one, has(self.ports)
                    && self.ports.exists(other, other.name == one.name))'
                - rule: '!has(self.service) || self.service.type == ''ClusterIP''
                    || !has(self.ports) || !self.ports.exists(one, one.from != ''Anywhere''
                    && self.service.ports.exists(other, other.name == one.name))'
                - rule: '!has(self.storage) || !has(self.storage.existingClaims) ||
                    !has(self.server.template) || !self.server.template.exists(layer,
                    has(layer.persistentVolumeClaim) && self.storage.existingClaims.exists(one,
                    one.name == layer.persistentVolumeClaim.name))'
                - rule: '!has(self.storage) || !has(self.storage.existingClaims) ||
                    !has(self.volumes) || !self.volumes.exists(volume, has(volume.persistentVolumeClaim)
                    && self.storage.existingClaims.exists(one, one.name == volume.persistentVolumeClaim.claimName))'
                - rule: '!has(self.backup) || self.type == ''Persistent'''
                - rule: '!has(self.scheduledRestart) || self.type == ''Persistent'''
              status:
                minProperties: 1
                properties:
                  address:
                    maxLength: 300
                    minLength: 1
                    type: string
                  allowedVersion:
                    properties:
                      held:
                        maxLength: 64
                        minLength: 1
                        type: string
                      previous:
                        maxLength: 64
                        minLength: 1
                        type: string
                      specHash:
                        maxLength: 64
                        minLength: 1
                        type: string
                      value:
                        maxLength: 64
                        minLength: 1
                        type: string
                    required:
                    - specHash
                    type: object
                  backup:
                    minProperties: 1
                    properties:
                      failureReason:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      lastDrillScheduleTime:
                        format: date-time
                        type: string
                      lastScheduleTime:
                        format: date-time
                        type: string
                      lastSuccessfulTime:
                        format: date-time
                        type: string
                      missedOrdinals:
                        items:
                          format: int32
                          type: integer
                        maxItems: 1000
                        type: array
                        x-kubernetes-list-type: atomic
                      missedSince:
                        format: date-time
                        type: string
                      nextDrillScheduleTime:
                        format: date-time
                        type: string
                      nextScheduleTime:
                        format: date-time
                        type: string
                      repositoryID:
                        maxLength: 64
                        minLength: 1
                        type: string
                      repositorySeenAt:
                        format: date-time
                        type: string
                      worlds:
                        items:
                          properties:
                            claimName:
                              maxLength: 253
                              minLength: 1
                              type: string
                            claimUID:
                              maxLength: 128
                              minLength: 1
                              type: string
                            drill:
                              minProperties: 1
                              properties:
                                completedAt:
                                  format: date-time
                                  type: string
                                dueSince:
                                  format: date-time
                                  type: string
                                lastScheduleTime:
                                  format: date-time
                                  type: string
                                lastSuccessfulTime:
                                  format: date-time
                                  type: string
                                reason:
                                  maxLength: 1024
                                  minLength: 1
                                  type: string
                                result:
                                  enum:
                                  - Passed
                                  - Failed
                                  - NoSnapshot
                                  type: string
                              type: object
                            dueSince:
                              format: date-time
                              type: string
                            image:
                              maxLength: 512
                              minLength: 1
                              type: string
                            lastFailureTime:
                              format: date-time
                              type: string
                            lastScheduleTime:
                              format: date-time
                              type: string
                            lastSuccessfulTime:
                              format: date-time
                              type: string
                            ordinal:
                              format: int32
                              maximum: 999
                              minimum: 0
                              type: integer
                            repository:
                              maxLength: 507
                              minLength: 1
                              type: string
                            stoppedAt:
                              format: date-time
                              type: string
                            title:
                              maxLength: 40
                              minLength: 1
                              type: string
                            versionDigest:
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
                    items:
                      properties:
                        boostName:
                          maxLength: 253
                          minLength: 1
                          type: string
                        lastScheduleTime:
                          format: date-time
                          type: string
                        name:
                          maxLength: 32
                          minLength: 1
                          type: string
                        nextScheduleTime:
                          format: date-time
                          type: string
                        openUntil:
                          format: date-time
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  boostedReplicas:
                    format: int32
                    minimum: 0
                    type: integer
                  conditions:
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
                    format: int32
                    minimum: 0
                    type: integer
                  crashSeries:
                    minProperties: 1
                    properties:
                      crashes:
                        format: int32
                        minimum: 1
                        type: integer
                      lastCrashAt:
                        format: date-time
                        type: string
                      lastReadySeconds:
                        format: int32
                        minimum: 1
                        type: integer
                      replacements:
                        format: int32
                        minimum: 1
                        type: integer
                    type: object
                  decision:
                    properties:
                      alive:
                        format: int32
                        minimum: 0
                        type: integer
                      ceiling:
                        format: int32
                        minimum: 0
                        type: integer
                      floor:
                        format: int32
                        minimum: 0
                        type: integer
                      kept:
                        items:
                          properties:
                            count:
                              format: int32
                              minimum: 1
                              type: integer
                            notBefore:
                              format: date-time
                              type: string
                            reason:
                              maxLength: 64
                              minLength: 1
                              type: string
                            servers:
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
                        maxLength: 1024
                        minLength: 1
                        type: string
                      parties:
                        format: int32
                        minimum: 1
                        type: integer
                      partiesWithoutRoom:
                        format: int32
                        minimum: 1
                        type: integer
                      provisional:
                        format: int32
                        minimum: 0
                        type: integer
                      spare:
                        format: int32
                        minimum: 0
                        type: integer
                      toMove:
                        format: int32
                        minimum: 0
                        type: integer
                      waiting:
                        format: int32
                        minimum: 0
                        type: integer
                      wanted:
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
                    format: date-time
                    type: string
                  freeSlots:
                    format: int32
                    minimum: 0
                    type: integer
                  game:
                    minProperties: 1
                    properties:
                      protocols:
                        items:
                          format: int32
                          minimum: 1
                          type: integer
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      version:
                        maxLength: 64
                        minLength: 1
                        type: string
                    type: object
                  identitySource:
                    enum:
                    - Forwarding
                    - Name
                    - Game
                    - OfflineNetwork
                    type: string
                  integrity:
                    properties:
                      groupUID:
                        maxLength: 64
                        minLength: 1
                        type: string
                      losses:
                        items:
                          properties:
                            ordinal:
                              format: int32
                              maximum: 999
                              minimum: 0
                              type: integer
                            reason:
                              maxLength: 64
                              minLength: 1
                              type: string
                            time:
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
                    maxLength: 1024
                    minLength: 1
                    type: string
                  lastFailureAt:
                    format: date-time
                    type: string
                  lastStart:
                    properties:
                      authentication:
                        enum:
                        - Proxy
                        - Game
                        type: string
                      version:
                        maxLength: 64
                        minLength: 1
                        type: string
                    required:
                    - authentication
                    type: object
                  observedGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  observedPodHash:
                    maxLength: 64
                    minLength: 1
                    type: string
                  observedRetry:
                    maxLength: 253
                    minLength: 1
                    type: string
                  onlinePlayers:
                    format: int32
                    minimum: 0
                    type: integer
                  phase:
                    enum:
                    - Pending
                    - Ready
                    - Degraded
                    type: string
                  pinnedReplicas:
                    format: int32
                    minimum: 0
                    type: integer
                  pinnedUntil:
                    format: date-time
                    type: string
                  preferredServers:
                    enum:
                    - Current
                    - Outdated
                    type: string
                  queuedPlayers:
                    format: int32
                    minimum: 1
                    type: integer
                  readyReplicas:
                    format: int32
                    minimum: 0
                    type: integer
                  recentCrashes:
                    items:
                      properties:
                        cause:
                          maxLength: 63
                          minLength: 1
                          type: string
                        exitCode:
                          format: int32
                          type: integer
                        outcome:
                          enum:
                          - FailedStart
                          - Crash
                          - Freeze
                          - Stop
                          - Unready
                          type: string
                        server:
                          maxLength: 253
                          minLength: 1
                          type: string
                        time:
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
                    maxLength: 253
                    minLength: 1
                    type: string
                  replicas:
                    format: int32
                    minimum: 0
                    type: integer
                  scheduledRestart:
                    minProperties: 1
                    properties:
                      announcedServer:
                        maxLength: 253
                        minLength: 1
                        type: string
                      announcedTime:
                        format: date-time
                        type: string
                      inProgress:
                        type: boolean
                      lastRestartTime:
                        format: date-time
                        type: string
                      lastScheduleTime:
                        format: date-time
                        type: string
                      nextScheduleTime:
                        format: date-time
                        type: string
                    type: object
                  shortRuns:
                    items:
                      properties:
                        count:
                          format: int32
                          minimum: 1
                          type: integer
                        lastEndedAt:
                          format: date-time
                          type: string
                        ordinal:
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
                    format: int32
                    minimum: 0
                    type: integer
                  startProblem:
                    maxLength: 1024
                    minLength: 1
                    type: string
                  updateDeferredSince:
                    format: date-time
                    type: string
                  updatedReplicas:
                    format: int32
                    minimum: 0
                    type: integer
                  worlds:
                    items:
                      properties:
                        awakeUntil:
                          format: date-time
                          type: string
                        claim:
                          maxLength: 64
                          minLength: 1
                          type: string
                        delay:
                          maxLength: 64
                          minLength: 1
                          type: string
                        diskUsedPercent:
                          format: int32
                          maximum: 100
                          minimum: 1
                          type: integer
                        failedAt:
                          format: date-time
                          type: string
                        failures:
                          format: int32
                          minimum: 1
                          type: integer
                        lastStartSeconds:
                          format: int32
                          minimum: 1
                          type: integer
                        ordinal:
                          format: int32
                          maximum: 999
                          minimum: 0
                          type: integer
                        protocol:
                          format: int32
                          minimum: 1
                          type: integer
                        reason:
                          maxLength: 64
                          minLength: 1
                          type: string
                        state:
                          maxLength: 64
                          minLength: 1
                          type: string
                        stoppedAt:
                          format: date-time
                          type: string
                        title:
                          maxLength: 40
                          minLength: 1
                          type: string
                        waitingSince:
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
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
            - rule: self.spec.type != 'Persistent' || !has(self.spec.server.template)
                || !self.spec.server.template.exists(layer, has(layer.persistentVolumeClaim)
                && layer.persistentVolumeClaim.name.endsWith('-data') && layer.persistentVolumeClaim.name.startsWith(self.metadata.name
                + '-') && layer.persistentVolumeClaim.name.substring(self.metadata.name.size()
                + 1).matches('^[0-9]+-data$'))
            - rule: self.spec.type != 'Persistent' || !has(self.spec.volumes) || !self.spec.volumes.exists(volume,
                has(volume.persistentVolumeClaim) && volume.persistentVolumeClaim.claimName.startsWith(self.metadata.name
                + '-') && volume.persistentVolumeClaim.claimName.substring(self.metadata.name.size()
                + 1).matches('^[0-9]+-data$'))
            - rule: '!has(self.spec.storage) || !has(self.spec.storage.existingClaims)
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
  servers.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: servers.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: Server
        listKind: ServerList
        plural: servers
        shortNames:
        - mcsrv
        singular: server
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  claimName:
                    maxLength: 253
                    minLength: 1
                    type: string
                  groupGeneration:
                    format: int64
                    minimum: 0
                    type: integer
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                  networkRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                  ordinal:
                    format: int32
                    maximum: 999
                    minimum: 0
                    type: integer
                  podHash:
                    maxLength: 64
                    minLength: 1
                    type: string
                  retireReason:
                    enum:
                    - Changeover
                    - Pin
                    - Consolidation
                    - Requested
                    - NodeDraining
                    - Sleep
                    type: string
                required:
                - groupRef
                - networkRef
                type: object
              status:
                minProperties: 1
                properties:
                  address:
                    maxLength: 259
                    minLength: 1
                    type: string
                  authentication:
                    enum:
                    - Proxy
                    - Game
                    type: string
                  conditions:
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
                  content:
                    properties:
                      edit:
                        maxLength: 16
                        minLength: 1
                        type: string
                      editedBytes:
                        format: int64
                        minimum: 1
                        type: integer
                      folder:
                        maxLength: 16
                        minLength: 1
                        type: string
                      id:
                        maxLength: 16
                        minLength: 1
                        type: string
                      imported:
                        type: boolean
                      terrainBytes:
                        format: int64
                        minimum: 1
                        type: integer
                    required:
                    - folder
                    type: object
                  disk:
                    properties:
                      lacksRoomForCopy:
                        type: boolean
                      shared:
                        type: boolean
                      unused:
                        type: boolean
                      usedPercent:
                        format: int32
                        maximum: 100
                        minimum: 1
                        type: integer
                    required:
                    - usedPercent
                    type: object
                  drainStartedAt:
                    format: date-time
                    type: string
                  drainTimeoutSeconds:
                    format: int32
                    minimum: 1
                    type: integer
                  emptySince:
                    format: date-time
                    type: string
                  failedAt:
                    format: date-time
                    type: string
                  failedRetentionSeconds:
                    format: int32
                    minimum: 0
                    type: integer
                  game:
                    minProperties: 1
                    properties:
                      protocols:
                        items:
                          format: int32
                          minimum: 1
                          type: integer
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      version:
                        maxLength: 64
                        minLength: 1
                        type: string
                    type: object
                  joinsOpen:
                    type: boolean
                  labels:
                    additionalProperties:
                      type: string
                    maxProperties: 8
                    minProperties: 1
                    type: object
                  lastRun:
                    properties:
                      endedAt:
                        format: date-time
                        type: string
                      exitCode:
                        format: int32
                        type: integer
                      outcome:
                        enum:
                        - FailedStart
                        - Crash
                        - Freeze
                        - Stop
                        - Unready
                        type: string
                      restartCount:
                        format: int32
                        minimum: 1
                        type: integer
                    required:
                    - outcome
                    type: object
                  phase:
                    enum:
                    - Pending
                    - Starting
                    - Ready
                    - Retiring
                    - Draining
                    - Terminating
                    - Failed
                    type: string
                  playableSlots:
                    format: int32
                    minimum: 0
                    type: integer
                  players:
                    format: int32
                    minimum: 0
                    type: integer
                  podName:
                    maxLength: 253
                    minLength: 1
                    type: string
                  podUID:
                    maxLength: 64
                    minLength: 1
                    type: string
                  readinessLosses:
                    format: int32
                    minimum: 0
                    type: integer
                  readyRestartCount:
                    format: int32
                    minimum: 1
                    type: integer
                  readySince:
                    format: date-time
                    type: string
                  registered:
                    type: boolean
                  retiringSince:
                    format: date-time
                    type: string
                  roundEndedAt:
                    format: date-time
                    type: string
                  servedAt:
                    format: date-time
                    type: string
                  slots:
                    format: int32
                    minimum: 0
                    type: integer
                  startedAt:
                    format: date-time
                    type: string
                  storageResizeError:
                    maxLength: 1024
                    minLength: 1
                    type: string
                  storageResizePending:
                    type: boolean
                  tickRate:
                    properties:
                      actual:
                        format: int32
                        minimum: 0
                        type: integer
                      state:
                        maxLength: 63
                        minLength: 1
                        type: string
                      target:
                        format: int32
                        minimum: 1
                        type: integer
                    required:
                    - state
                    type: object
                  upgradeProgressAt:
                    format: date-time
                    type: string
                  wasRegistered:
                    type: boolean
                type: object
            required:
            - spec
            type: object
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
  worldassignments.spawnery.cloud:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        controller-gen.kubebuilder.io/version: v0.23.0
      name: worldassignments.spawnery.cloud
    spec:
      group: spawnery.cloud
      names:
        categories:
        - minecraft
        kind: WorldAssignment
        listKind: WorldAssignmentList
        plural: worldassignments
        singular: worldassignment
      scope: Namespaced
      versions:
      - name: v1alpha1
        schema:
          openAPIV3Schema:
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                properties:
                  groupRef:
                    properties:
                      name:
                        maxLength: 40
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  ordinal:
                    format: int32
                    maximum: 999
                    minimum: 0
                    type: integer
                  players:
                    items:
                      maxLength: 36
                      minLength: 1
                      pattern: ^([!-~]{1,16}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$
                      type: string
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  title:
                    maxLength: 40
                    minLength: 1
                    pattern: ^[a-z0-9_][a-z0-9_-]*$
                    type: string
                    x-kubernetes-validations:
                    - rule: self == oldSelf
                required:
                - groupRef
                - ordinal
                - players
                - title
                type: object
            required:
            - spec
            type: object
            x-kubernetes-validations:
            - rule: self.metadata.name.startsWith(self.spec.groupRef.name + '-') &&
                self.metadata.name.substring(self.spec.groupRef.name.size() + 1) ==
                string(self.spec.ordinal)
        selectableFields:
        - jsonPath: .spec.groupRef.name
        - jsonPath: .spec.title
        served: true
        storage: true
        subresources: {}
    status:
      acceptedNames:
        kind: ""
        plural: ""
      conditions: null
      storedVersions: null
requests:
  DELETE /v1/awake: {}
  DELETE /v1/boosts/{name}:
    properties:
      header:Idempotency-Key:
        pattern: ^[A-Za-z0-9._-]{1,64}$
        type: string
      path:name:
        type: string
    required:
    - path:name
  DELETE /v1/playable-slots: {}
  DELETE /v1/readiness-gates/{name}:
    properties:
      path:name:
        pattern: ^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$
        type: string
    required:
    - path:name
  GET /v1/awake: {}
  GET /v1/boosts: {}
  GET /v1/events: {}
  GET /v1/network: {}
  GET /v1/network/events: {}
  GET /v1/players/{player}:
    properties:
      path:player:
        maxLength: 64
        type: string
    required:
    - path:player
  GET /v1/self: {}
  PATCH /v1/labels:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          labels:
            additionalProperties:
              nullable: true
              type: string
            type: object
        required:
        - labels
        type: object
    required:
    - body:application/json
  POST /v1/boosts:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          for:
            type: string
          replicas:
            maximum: 1000
            minimum: 1
            type: integer
        required:
        - replicas
        type: object
      header:Idempotency-Key:
        pattern: ^[A-Za-z0-9._-]{1,64}$
        type: string
    required:
    - body:application/json
  POST /v1/connect:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          exclusive:
            type: boolean
          labels:
            additionalProperties:
              minLength: 1
              type: string
            maxProperties: 8
            type: object
          player:
            type: string
          players:
            items:
              type: string
            maxItems: 32
            minItems: 1
            type: array
          to:
            type: string
        required:
        - to
        type: object
      header:Idempotency-Key:
        pattern: ^[A-Za-z0-9._-]{1,64}$
        type: string
    required:
    - body:application/json
  POST /v1/retire:
    properties:
      header:Idempotency-Key:
        pattern: ^[A-Za-z0-9._-]{1,64}$
        type: string
  POST /v1/round/end: {}
  POST /v1/worlds:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          group:
            type: string
          players:
            items:
              type: string
            type: array
          title:
            type: string
        required:
        - group
        - title
        - players
        type: object
      header:Idempotency-Key:
        pattern: ^[A-Za-z0-9._-]{1,64}$
        type: string
    required:
    - body:application/json
  PUT /v1/awake:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          for:
            type: string
        required:
        - for
        type: object
    required:
    - body:application/json
  PUT /v1/joins:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          joins:
            enum:
            - Open
            - Closed
            type: string
        required:
        - joins
        type: object
    required:
    - body:application/json
  PUT /v1/playable-slots:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          playableSlots:
            maximum: 2147483647
            minimum: 1
            type: integer
        required:
        - playableSlots
        type: object
    required:
    - body:application/json
  PUT /v1/players:
    properties:
      body:application/json:
        additionalProperties: false
        properties:
          players:
            items:
              additionalProperties: false
              properties:
                name:
                  maxLength: 64
                  minLength: 1
                  type: string
                uuid:
                  format: uuid
                  type: string
              required:
              - name
              type: object
            type: array
        required:
        - players
        type: object
    required:
    - body:application/json
  PUT /v1/readiness-gates/{name}:
    properties:
      path:name:
        pattern: ^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$
        type: string
    required:
    - path:name
