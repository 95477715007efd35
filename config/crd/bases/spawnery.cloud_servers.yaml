---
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
          Server is a single Minecraft server of a ServerGroup. The operator creates it. Deleting a Server
          moves its players to other servers, and the group creates a replacement if needed.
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
            description: spec is the desired state of the Server. Only the operator
              writes it.
            properties:
              claimName:
                description: |-
                  claimName is the claim of the group's storage.existingClaims that the server's pod mounts. If
                  it is unset, a server with an ordinal mounts the claim <group>-<ordinal>-data.
                maxLength: 253
                minLength: 1
                type: string
              groupGeneration:
                description: |-
                  groupGeneration is the generation of the group when this server was created. It is
                  informational. Rollouts compare podHash instead.
                format: int64
                minimum: 0
                type: integer
              groupRef:
                description: groupRef names the ServerGroup that this server belongs
                  to. It is immutable.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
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
                description: networkRef names the Network that this server belongs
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
              ordinal:
                description: |-
                  ordinal is the number of the server in a Persistent group, starting at 0. The field is unset
                  in an Ephemeral group.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
              podHash:
                description: |-
                  podHash is a digest of the settings that the server's pod is built from. The server is
                  outdated when the group's current digest differs.
                maxLength: 64
                minLength: 1
                type: string
              retireReason:
                description: |-
                  retireReason is the reason why the server stopped accepting new players. It is unset unless
                  the server is retired.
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
            description: status is the observed state of the Server.
            minProperties: 1
            properties:
              address:
                description: address is the IP address and port at which the proxies
                  reach the game.
                maxLength: 259
                minLength: 1
                type: string
              authentication:
                description: |-
                  authentication is Game if the game in this server's pod authenticates players itself. Otherwise it
                  is unset.
                enum:
                - Proxy
                - Game
                type: string
              conditions:
                description: |-
                  conditions describe the state of the server. The types are Accepted, Ready, ForwardingActive,
                  ForwardingSecretCurrent, ConfigMapsCurrent, TemplateCopied, SettingsRestored, CountsAgree, Lagging,
                  DrainProgressing, FieldsIgnored, FoldersWritable and SidecarsRunning.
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
                description: content describes a persistent world. It is unset until
                  the agent has reported it.
                properties:
                  edit:
                    description: edit identifies the last change of the terrain by
                      kubectl spawnery files.
                    maxLength: 16
                    minLength: 1
                    type: string
                  editedBytes:
                    description: editedBytes is the size of the terrain after that
                      change.
                    format: int64
                    minimum: 1
                    type: integer
                  folder:
                    description: folder is a digest of the name of the main world's
                      folder.
                    maxLength: 16
                    minLength: 1
                    type: string
                  id:
                    description: id identifies the data directory. A copy of the directory
                      has the same ID.
                    maxLength: 16
                    minLength: 1
                    type: string
                  imported:
                    description: imported is true if kubectl spawnery files has replaced
                      the main world, and has changed the ID.
                    type: boolean
                  terrainBytes:
                    description: terrainBytes is the size of the overworld's region
                      files.
                    format: int64
                    minimum: 1
                    type: integer
                required:
                - folder
                type: object
              disk:
                description: |-
                  disk describes the file system that holds a persistent world. It is unset until the agent has
                  reported it. Older agents do not report it.
                properties:
                  copies:
                    description: copies lists the largest folders of replaced-worlds,
                      while space is short or a new copy would not fit.
                    items:
                      description: WorldCopy is a folder with worlds that an update,
                        an import, a restore or a removal has kept.
                      properties:
                        bytes:
                          description: bytes is the space that it takes.
                          format: int64
                          minimum: 1
                          type: integer
                        folder:
                          description: folder is its path in the data directory.
                          maxLength: 128
                          minLength: 1
                          type: string
                        madeAt:
                          description: madeAt is when it was made.
                          format: date-time
                          type: string
                      required:
                      - folder
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  lacksRoomForCopy:
                    description: |-
                      lacksRoomForCopy is true if a copy of the worlds would not fit. A change of the software that needs
                      one is then held.
                    type: boolean
                  lostMods:
                    description: |-
                      lostMods is a digest of the mods that have left the claim since the game started. It is set only
                      with lacksRoomForCopy, because the next start would then be held.
                    maxLength: 64
                    minLength: 1
                    type: string
                  removedCopies:
                    description: removedCopies lists the expired copies that this
                      server has removed.
                    items:
                      description: WorldCopy is a folder with worlds that an update,
                        an import, a restore or a removal has kept.
                      properties:
                        bytes:
                          description: bytes is the space that it takes.
                          format: int64
                          minimum: 1
                          type: integer
                        folder:
                          description: folder is its path in the data directory.
                          maxLength: 128
                          minLength: 1
                          type: string
                        madeAt:
                          description: madeAt is when it was made.
                          format: date-time
                          type: string
                      required:
                      - folder
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  shared:
                    description: |-
                      shared is true if the file system is more than twice as large as the claim. The volume is then
                      probably a directory on a larger disk, and usedPercent describes that whole disk.
                    type: boolean
                  unused:
                    description: unused is true if the game runs, and has written
                      nothing to the claim.
                    type: boolean
                  usedPercent:
                    description: |-
                      usedPercent is the used share of the file system's space or of its inodes, whichever is higher,
                      rounded up. It is updated when it changes by at least 5 percentage points, and on every increase
                      to a value of 90 or more.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                required:
                - usedPercent
                type: object
              drainStartedAt:
                description: drainStartedAt is the time at which the operator started
                  to move players off this server.
                format: date-time
                type: string
              drainTimeoutSeconds:
                description: |-
                  drainTimeoutSeconds is the last observed value of the group's drain.timeoutSeconds. It
                  applies after the group is deleted.
                format: int32
                minimum: 1
                type: integer
              emptySince:
                description: |-
                  emptySince is the start of the current period without players. The period starts with the
                  first report of an empty server after the server became joinable or its last player left. It
                  is unset while the server has players or the count is unknown.
                format: date-time
                type: string
              failedAt:
                description: failedAt is the time at which this server failed.
                format: date-time
                type: string
              failedRetentionSeconds:
                description: |-
                  failedRetentionSeconds is the last observed value of the group's failedRetentionSeconds. It
                  applies after the group is deleted.
                format: int32
                minimum: 0
                type: integer
              game:
                description: |-
                  game is the version of the game. It is unset until the agent has reported it. Older agents do not
                  report it.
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
              joinsOpen:
                description: |-
                  joinsOpen is false while a plugin has closed the server to new players, for example during a
                  round. It is unset while the state is unknown.
                type: boolean
              labels:
                additionalProperties:
                  type: string
                description: |-
                  labels are the labels that the server's plugins have published, such as its map. Like the player
                  count, they can be updated with a delay.
                maxProperties: 8
                minProperties: 1
                type: object
              lastRun:
                description: |-
                  lastRun describes the game's latest failed start, crash, freeze or intended stop, or a loss of
                  readiness that made the server fail. It is kept when the game restarts.
                properties:
                  downloadOutage:
                    description: |-
                      downloadOutage is true for a start that failed because a download service was unavailable. Such a
                      start does not count as a failure of the group.
                    type: boolean
                  endedAt:
                    description: endedAt is the time at which the game exited, or
                      at which its deadline passed.
                    format: date-time
                    type: string
                  exitCode:
                    description: exitCode is the exit code of the game. It is unset
                      if the game did not exit.
                    format: int32
                    type: integer
                  outcome:
                    description: outcome says how the run ended.
                    enum:
                    - FailedStart
                    - Crash
                    - Freeze
                    - Stop
                    - Unready
                    type: string
                  restartCount:
                    description: restartCount is the container's restart count during
                      the run. It is unset for the first run.
                    format: int32
                    minimum: 1
                    type: integer
                required:
                - outcome
                type: object
              phase:
                description: phase is the current stage in the server's lifecycle.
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
                  playableSlots is the number of slots that count as capacity, as set by a plugin. If unset,
                  the group's value applies.
                format: int32
                minimum: 0
                type: integer
              players:
                description: players is the number of players on the server. It is
                  unset while the count is unknown.
                format: int32
                minimum: 0
                type: integer
              podName:
                description: podName is the name of the server's pod.
                maxLength: 253
                minLength: 1
                type: string
              podUID:
                description: podUID is the UID of the server's pod.
                maxLength: 64
                minLength: 1
                type: string
              readinessLosses:
                description: |-
                  readinessLosses is the number of times that this server has lost readiness. It is reset after
                  the server has been ready for ten minutes.
                format: int32
                minimum: 0
                type: integer
              readyRestartCount:
                description: |-
                  readyRestartCount is the restart count of the game's container when the game was last ready. The
                  operator uses it to distinguish a crash from a failed restart. It is unset until a restarted game
                  has become ready.
                format: int32
                minimum: 1
                type: integer
              readySince:
                description: readySince is the time at which this server last became
                  ready.
                format: date-time
                type: string
              registered:
                description: registered is true while the proxies may send players
                  to this server.
                type: boolean
              retiringSince:
                description: |-
                  retiringSince is the time at which this server stopped accepting new players because it was
                  retired.
                format: date-time
                type: string
              roundEndedAt:
                description: |-
                  roundEndedAt is the time at which a plugin reported the end of the round. After that, an exit
                  with code 0 is not a failure, even if the server was ready only briefly. It is unset if no
                  round has ended, or if the plugin reopened the server.
                format: date-time
                type: string
              servedAt:
                description: servedAt is the time at which the first player joined
                  this server.
                format: date-time
                type: string
              slots:
                description: |-
                  slots is the maximum number of players that the game accepts. It is unset while the number is
                  unknown.
                format: int32
                minimum: 0
                type: integer
              software:
                description: software is what is installed on the server.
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
              startedAt:
                description: startedAt is the time from which the startup deadline
                  is measured.
                format: date-time
                type: string
              storageResizeError:
                description: storageResizeError is the error from the attempt to expand
                  the server's claim.
                maxLength: 1024
                minLength: 1
                type: string
              storageResizePending:
                description: |-
                  storageResizePending is true if the server must restart to complete the expansion of its
                  claim.
                type: boolean
              tickRate:
                description: |-
                  tickRate describes how fast the game runs. It is unset while the game or its agent does not
                  answer. Like the player count, it can be updated with a delay.
                properties:
                  actual:
                    description: |-
                      actual is the rounded number of ticks per second (TPS) in the last two minutes. It is unset
                      unless state is Measured.
                    format: int32
                    minimum: 0
                    type: integer
                  state:
                    description: |-
                      state is Measured, or else the reason why the rate is unknown: NoPlayers, Measuring, Paused,
                      RCONOff, RCONFailed or Unsupported.
                    maxLength: 63
                    minLength: 1
                    type: string
                  target:
                    description: |-
                      target is the number of ticks per second that the game is set to, normally 20. It is unset
                      unless state is Measured.
                    format: int32
                    minimum: 1
                    type: integer
                required:
                - state
                type: object
              upgradeProgressAt:
                description: |-
                  upgradeProgressAt is the time at which a world upgrade last made progress. It is unset unless
                  the game is upgrading its world.
                format: date-time
                type: string
              wasRegistered:
                description: |-
                  wasRegistered is true if the server has ever been registered with the proxies. It is set just
                  before the first registration and is never cleared.
                type: boolean
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
