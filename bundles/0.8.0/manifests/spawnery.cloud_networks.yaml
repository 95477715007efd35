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
  - additionalPrinterColumns:
    - jsonPath: .status.proxyGroups
      name: Proxies
      type: integer
    - jsonPath: .status.serverGroups
      name: Groups
      type: integer
    - jsonPath: .status.onlinePlayers
      name: Players
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Accepted")].status
      name: Accepted
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Network is a Minecraft network, which consists of proxies and the groups of servers behind them.
          A namespace has one Network. If there are several, only the oldest is accepted.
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
            default:
              onlineMode: true
            description: spec is the desired state of the Network.
            minProperties: 1
            properties:
              defaults:
                description: |-
                  defaults are settings for all groups of the Network. If a group sets the same field, its
                  value replaces the default. The two values are not merged.
                properties:
                  agentResources:
                    description: |-
                      agentResources are the compute resources of the agent and of the operator's init containers in
                      server pods. If you set a request or a limit for a resource, neither its default request nor its
                      default limit applies. The defaults are requests of 10m CPU and 32Mi of memory, and a memory limit
                      of 128Mi (256Mi for copying a template). A memory limit must be at least 128Mi.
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
                    - message: 'claims are not allowed: the operator''s containers
                        use no devices'
                      rule: '!has(self.claims)'
                    - message: limits.memory must be at least 128Mi
                      rule: '!has(self.limits) || !(''memory'' in self.limits) ||
                        quantity(string(self.limits[''memory''])).compareTo(quantity(''128Mi''))
                        >= 0'
                  imagePullSecrets:
                    description: |-
                      imagePullSecrets names the Secrets with the credentials for pulling the images of servers and
                      proxies.
                    items:
                      description: LocalReference refers to a Secret, a ConfigMap
                        or a PersistentVolumeClaim.
                      properties:
                        name:
                          description: name is the name of an object in the same namespace.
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
                    description: |-
                      resources are the compute resources of game containers and proxy containers. If unset, they
                      have no requests and no limits.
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
                    description: |-
                      scheduling constrains the nodes on which servers and proxies run. If unset, there are no
                      constraints.
                    properties:
                      affinity:
                        description: affinity holds the node affinity, pod affinity
                          and pod anti-affinity rules of the pods.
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
                        description: nodeSelector lists the labels that a node must
                          have to run the pods.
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
                        description: tolerations lists the node taints that the pods
                          tolerate.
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
                        description: topologySpreadConstraints control how the pods
                          are spread across zones or nodes.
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
                    description: |-
                      seLinuxLevel is the SELinux level of the pods of servers, Backups and Restores, such as
                      s0:c25,c565. On nodes that enforce SELinux, a backup can read a world only if it has the same
                      level as the server. Leave it unset on OpenShift, which assigns a level to each namespace. A
                      change replaces the servers.
                    maxLength: 64
                    minLength: 2
                    type: string
                    x-kubernetes-validations:
                    - message: use a level such as s0:c25,c565
                      rule: self.matches('^s[0-9]+(:c[0-9]+([,.]c[0-9]+)*)?$')
                  storagePods:
                    description: |-
                      storagePods holds labels, annotations and the priority class for the pods of Backups, Restores,
                      drills and "kubectl spawnery files". These pods do not inherit the servers' values. A change
                      applies only to new pods.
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
                        - message: an annotation has a qualified name as its key,
                            and a value of at most 4096 characters
                          rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                            && self[key].size() <= 4096)
                        - message: annotations of spawnery.cloud belong to the operator
                          rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                        - message: cluster-autoscaler.kubernetes.io/safe-to-evict
                            and karpenter.sh/do-not-disrupt belong to the operator,
                            which sets them while a pod has players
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
                        - message: the key of a label must be a qualified name, such
                            as example.org/team
                          rule: self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        - message: labels of spawnery.cloud belong to the operator
                          rule: '!self.exists(key, key.matches(''^([^/]*[.])?spawnery[.]cloud/''))'
                      priorityClassName:
                        description: |-
                          priorityClassName is the name of the pods' PriorityClass. Set preemptionPolicy: Never in that
                          class. Otherwise these pods can preempt servers and proxies of a lower priority. If unset, the
                          cluster's default applies.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: 'priorityClassName must be the name of a PriorityClass:
                            lower case letters, digits, dashes and dots'
                          rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    type: object
                  user:
                    description: |-
                      user is the Linux user that runs the game and the agent. Defaults to the policy Fixed with ID
                      1000.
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
              forwardingSecretRef:
                description: |-
                  forwardingSecretRef names the Secret that holds the forwarding secret in the key "secret".
                  Servers use it to verify that a player comes from a proxy of this Network. If unset, the
                  operator creates the Secret <network>-forwarding with a random value, and keeps it when the
                  Network is deleted.
                properties:
                  name:
                    description: name is the name of an object in the same namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              luckPerms:
                description: |-
                  luckPerms makes the proxies ask LuckPerms for each permission that spec.permissions neither grants
                  nor denies. Grants from LuckPerms apply only to authenticated players. Setting or removing this
                  field replaces the proxies.
                properties:
                  secretRef:
                    description: |-
                      secretRef names a Secret with the address of the LuckPerms REST API in the key "url" and an API
                      key in the key "key". Edits of the Secret take effect within about a minute. If the Secret is
                      missing or invalid, the proxies treat LuckPerms as down, and the LuckPermsConnected condition of
                      each ProxyGroup reports why. Changing name replaces the proxies.
                    properties:
                      name:
                        description: name is the name of an object in the same namespace.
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
                description: |-
                  maxConcurrentRollouts limits how many Ephemeral groups may run extra servers for a rollout at the
                  same time. The other groups wait. If a rollout does not make progress for ten minutes, the next
                  group may start. If unset, there is no limit.
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              networkPolicy:
                default: Ingress
                description: |-
                  networkPolicy selects the NetworkPolicy that the operator creates for each ServerGroup. Ingress
                  allows only this Network's proxies to reach the game and the agent, and opens the group's
                  additional ports. Strict also blocks outgoing traffic, except to DNS, the manager and
                  networkPolicyEgress. Disabled creates no policy. The cluster must enforce NetworkPolicies. A
                  change does not restart pods. Defaults to Ingress.
                enum:
                - Ingress
                - Strict
                - Disabled
                type: string
              networkPolicyEgress:
                description: |-
                  networkPolicyEgress lists the destinations that servers may reach in addition to DNS and the
                  manager. It is only allowed when networkPolicy is Strict.
                items:
                  description: EgressRule is an IP address range that servers may
                    connect to.
                  properties:
                    cidr:
                      description: cidr is the IP address range, such as 10.0.0.0/8.
                      maxLength: 43
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: cidr must be a range of addresses by its first one,
                          as in 10.0.0.0/8
                        rule: isCIDR(self) && cidr(self).masked() == cidr(self)
                    ports:
                      description: ports lists the allowed destination ports. If unset,
                        all ports and protocols are allowed.
                      items:
                        description: EgressPort is a destination port that servers
                          may connect to.
                        properties:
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
                description: |-
                  onlineMode controls whether players must authenticate with the session server. Changing it
                  gives every player a different UUID. If the namespace has claims that the operator manages, a
                  change takes effect only after you set the annotation spawnery.cloud/confirm-online-mode to the
                  new value. Defaults to true.
                type: boolean
              permissions:
                description: |-
                  permissions are the permission groups that the proxies use to authorize players. They take
                  precedence over luckPerms. If both are unset, no player has any permission.
                items:
                  description: PermissionGroup grants permission nodes to players.
                  properties:
                    inherits:
                      description: |-
                        inherits names the permission groups whose nodes this group also has. This group's own nodes
                        take precedence.
                      items:
                        maxLength: 40
                        minLength: 1
                        type: string
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: set
                    name:
                      description: name is the name of the permission group. Other
                        groups refer to it in inherits.
                      maxLength: 40
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    permissions:
                      description: |-
                        permissions lists permission nodes, such as spawnery.cloud.read. A trailing * matches every
                        node with that prefix. A leading - denies the node. If several entries match, the longest
                        entry applies.
                      items:
                        maxLength: 128
                        minLength: 1
                        pattern: ^-?(\*|[a-z0-9_-]+(\.[a-z0-9_-]+)*(\.\*)?)$
                        type: string
                      maxItems: 256
                      type: array
                      x-kubernetes-list-type: set
                    players:
                      description: |-
                        players lists the members of the group by name or UUID. A name may start with Floodgate's
                        prefix, a dot. A group without members can still be inherited by other groups.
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
                      description: |-
                        trustOfflineNames applies the permissions of this group even when the Network is in offline
                        mode. In offline mode, any player can log in with any name. Defaults to false.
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
            - message: networkPolicyEgress is only allowed with networkPolicy Strict
              rule: '!has(self.networkPolicyEgress) || self.networkPolicy == ''Strict'''
          status:
            description: status is the observed state of the Network.
            minProperties: 1
            properties:
              conditions:
                description: |-
                  conditions describe the state of the Network. The types are Accepted, NamespacePrepared,
                  ForwardingSecretReady, ForwardingSecretRotating, TicketKeyEnforced, OnlineModeSettled,
                  JoinRulesEnforced and ChannelDegraded. Reconciling and Stalled are present only while they are
                  True, and ReferencesResolved only while it is False.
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
                description: |-
                  lastHeartbeatTime is when the manager last wrote this status. It is updated at least once a
                  minute. If it is older than three minutes, all statuses in the namespace are stale. It is unset
                  unless the Network is accepted.
                format: date-time
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status is based on.
                format: int64
                minimum: 0
                type: integer
              observedJoinRules:
                description: |-
                  observedJoinRules is an opaque digest of the JoinRules that this status is based on. Commands such
                  as "kubectl spawnery ban" wait for it to be updated. It is unset if the Network has no JoinRules.
                maxLength: 64
                minLength: 1
                type: string
              onlineMode:
                description: onlineMode is the online mode that is in effect. It is
                  unset until the Network is accepted.
                type: boolean
              onlinePlayers:
                description: onlinePlayers is the total number of players on all servers.
                format: int32
                minimum: 0
                type: integer
              proxyGroups:
                description: proxyGroups is the number of ProxyGroups that belong
                  to this Network.
                format: int32
                minimum: 0
                type: integer
              serverGroups:
                description: serverGroups is the number of ServerGroups that belong
                  to this Network.
                format: int32
                minimum: 0
                type: integer
            type: object
        type: object
        x-kubernetes-validations:
        - message: the name must be a DNS label of at most 40 characters
          rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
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
