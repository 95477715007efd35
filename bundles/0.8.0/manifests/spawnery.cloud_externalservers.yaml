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
  - additionalPrinterColumns:
    - jsonPath: .spec.address
      name: Address
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Reachable")].reason
      name: Reachable
      type: string
    - jsonPath: .status.conditions[?(@.type=="ForwardingActive")].reason
      name: Forwarding
      type: string
    - jsonPath: .status.players
      name: Players
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ExternalServer is a game server outside the cluster. Routes and commands refer to it by name, like
          a ServerGroup. The operator runs a pod that assigns seats and relays the players' connections. The
          operator never starts or stops the game server.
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
            description: spec defines the server.
            properties:
              address:
                description: |-
                  address is the server's host and port, such as modded.example.org:25565 or [2001:db8::7]:25565. A
                  host name is resolved for each connection, without SRV records. Loopback and link-local addresses
                  are refused.
                maxLength: 260
                minLength: 3
                type: string
                x-kubernetes-validations:
                - message: address must be a host in lower case and a port, such as
                    modded.example.org:25565
                  rule: self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9.])?|[[][0-9a-f:.]+[]]):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$')
                - message: address must not be a loopback or link-local address; use
                    one that the cluster's pods can reach
                  rule: '!self.matches(''^((.*[.])?localhost[.]?|(0|127|169[.]254)[.][0-9.]+|[[](::1?|fe[89ab][0-9a-f]:.*)[]]):[0-9]+$'')'
              displayName:
                description: displayName is the name that players see. Defaults to
                  the object's name.
                maxLength: 64
                minLength: 1
                type: string
              forwarding:
                description: |-
                  forwarding is Velocity or None. With None, the server accepts any player name from anyone who can
                  connect to it. Defaults to Velocity.
                enum:
                - Velocity
                - None
                type: string
              forwardingSecretRef:
                description: |-
                  forwardingSecretRef names a Secret whose key "secret" holds this server's own forwarding secret.
                  It is required unless forwarding is None. Editing the Secret does not restart any pod.
                properties:
                  name:
                    description: name is the name of an object in the same namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              joinPermission:
                description: joinPermission limits who may join. If unset, all players
                  may join.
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
                description: maxPlayers is the number of seats. It must not exceed
                  the server's own limit.
                format: int32
                maximum: 10000
                minimum: 1
                type: integer
              networkRef:
                description: networkRef names the Network whose proxies send players
                  to the server. It cannot be changed.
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
                - message: networkRef cannot be changed; create another ExternalServer
                  rule: self == oldSelf
            required:
            - address
            - maxPlayers
            - networkRef
            type: object
            x-kubernetes-validations:
            - message: 'set either forwardingSecretRef, or forwarding: None for a
                server that accepts any name'
              rule: has(self.forwardingSecretRef) != (has(self.forwarding) && self.forwarding
                == 'None')
          status:
            description: status is the observed state.
            minProperties: 1
            properties:
              conditions:
                description: |-
                  conditions describe the state of the server. Reachable and ForwardingActive explain why it is
                  not Ready.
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
                description: observedGeneration is the generation of the spec that
                  this status is based on.
                format: int64
                minimum: 0
                type: integer
              players:
                description: |-
                  players is the number of players on the server, including those who did not come through this
                  Network. It is unset while it is unknown.
                format: int32
                minimum: 0
                type: integer
              podUID:
                description: podUID identifies the pod whose agent the conditions
                  describe.
                maxLength: 64
                minLength: 1
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 40 lower case letters, digits and dashes
          rule: self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$')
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
