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
  - additionalPrinterColumns:
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.players
      name: Players
      type: integer
    - jsonPath: .status.slots
      name: Slots
      type: integer
    - jsonPath: .status.registered
      name: Registered
      type: boolean
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Server is one Minecraft server of a group. The operator makes it; deleting
          it drains the server, and the group makes another if it needs one.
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
            description: spec is what the operator wants.
            properties:
              groupGeneration:
                description: |-
                  groupGeneration is the generation of the group when this server was
                  made. Information: what decides is podHash.
                format: int64
                minimum: 0
                type: integer
              groupRef:
                description: groupRef names the ServerGroup this server belongs to.
                  Immutable.
                properties:
                  name:
                    description: name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: groupRef is immutable
                  rule: self == oldSelf
              networkRef:
                description: networkRef names the Network this server belongs to.
                  Immutable.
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
              ordinal:
                description: |-
                  ordinal is the number of a persistent server, from 0; its claim is
                  <group>-<ordinal>-data. Absent for an ephemeral one.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
              podHash:
                description: podHash is a digest of what the owner chose for the pod
                  of this server.
                maxLength: 64
                minLength: 1
                type: string
              retireReason:
                description: 'retireReason says why this server takes nobody new.
                  Absent: it does.'
                enum:
                - Changeover
                - Pin
                - Consolidation
                - Requested
                - NodeDraining
                type: string
            required:
            - groupRef
            - networkRef
            type: object
          status:
            description: status is what the operator last saw.
            minProperties: 1
            properties:
              address:
                description: 'address is where the proxies reach the game: address:port.'
                maxLength: 259
                minLength: 1
                type: string
              conditions:
                description: |-
                  conditions are Accepted, Ready, ForwardingActive, CountsAgree and
                  DrainProgressing.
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
              drainStartedAt:
                description: drainStartedAt is when its players began to be moved.
                format: date-time
                type: string
              drainTimeoutSeconds:
                description: |-
                  drainTimeoutSeconds is the group's drain.timeoutSeconds as last seen, in
                  seconds. It counts when the group is gone.
                format: int32
                minimum: 1
                type: integer
              emptySince:
                description: |-
                  emptySince is the first of the consecutive reports of no players, from
                  when players could first join. Absent while somebody is there, or nothing
                  is known.
                format: date-time
                type: string
              failedAt:
                description: failedAt is when it failed.
                format: date-time
                type: string
              failedRetentionSeconds:
                description: |-
                  failedRetentionSeconds is the group's value as last seen, in seconds.
                  It counts when the group is gone.
                format: int32
                minimum: 0
                type: integer
              joinsOpen:
                description: 'joinsOpen is false while a plugin keeps the door closed.
                  Absent: unknown.'
                type: boolean
              phase:
                description: phase is where this server is in its life.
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
                description: |-
                  playableSlots is how many of the slots count as capacity, as far as a
                  plugin set it. Absent: the group's value holds.
                format: int32
                minimum: 0
                type: integer
              players:
                description: 'players is the number of players. Absent: unknown.'
                format: int32
                minimum: 0
                type: integer
              podName:
                description: podName is the name of the pod made for this server.
                maxLength: 253
                minLength: 1
                type: string
              podUID:
                description: podUID is the UID of the pod made for this server.
                maxLength: 64
                minLength: 1
                type: string
              readinessLosses:
                description: |-
                  readinessLosses counts how often it stopped being ready, until it has
                  been ready for ten minutes.
                format: int32
                minimum: 0
                type: integer
              readySince:
                description: readySince is when this server last became ready.
                format: date-time
                type: string
              registered:
                description: registered says whether the proxies send players here.
                type: boolean
              retiringSince:
                description: retiringSince is when it began to take nobody new.
                format: date-time
                type: string
              roundEndedAt:
                description: |-
                  roundEndedAt is when a plugin said that the round of this server has
                  ended: its game's exit with code 0 is no failure from then on, however
                  short the server was ready. Absent: none has, or it was taken back.
                format: date-time
                type: string
              servedAt:
                description: servedAt is when the first player ever was on this server.
                format: date-time
                type: string
              slots:
                description: 'slots is the number of players the server lets in. Absent:
                  unknown.'
                format: int32
                minimum: 0
                type: integer
              startedAt:
                description: startedAt is when the startup deadline began to run.
                format: date-time
                type: string
              storageResizeError:
                description: |-
                  storageResizeError is what the API server said when the claim was to
                  grow.
                maxLength: 1024
                minLength: 1
                type: string
              storageResizePending:
                description: |-
                  storageResizePending says that the grown claim waits for a restart of
                  this server.
                type: boolean
              wasRegistered:
                description: |-
                  wasRegistered says whether the proxies ever sent players here. Written
                  before the first registration, and never cleared.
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
