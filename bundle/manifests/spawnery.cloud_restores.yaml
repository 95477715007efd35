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
  - additionalPrinterColumns:
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .spec.drill
      name: Drill
      type: boolean
    - jsonPath: .status.claimName
      name: Claim
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Restore fills a new PersistentVolumeClaim from a snapshot and verifies the files. It never
          overwrites a world. To use the restored world, name the claim in the group's
          storage.existingClaims. Deleting a Restore does not delete the claim. With spec.drill, it only
          tests the snapshot, and creates no claim.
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
            description: spec defines the restore. It is immutable.
            properties:
              claimName:
                description: |-
                  claimName is the name of the new claim. The claim must not exist yet. Suffixes such as -0-data are
                  reserved for the default claims of ordinals. Defaults to the name of the Restore.
                maxLength: 253
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'claimName must be the name of a PersistentVolumeClaim:
                    lower case letters, digits, dashes and dots'
                  rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              drill:
                description: |-
                  drill makes this Restore test the snapshot without restoring it. A drill reads the whole snapshot,
                  compares it with what the backup recorded, and checks that it fits into spec.size. A drill does
                  not create a claim, so claimName and storageClassName have no effect. Defaults to false.
                type: boolean
              groupRef:
                description: |-
                  groupRef names the ServerGroup that may use the new claim. The group does not have to exist if
                  repository and size are set.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              listWorlds:
                description: |-
                  listWorlds makes this Restore only list the source group's worlds in status.worlds, starting at
                  source.ordinal. The Restore runs as a drill, but does not read the files in any snapshot. Defaults
                  to false.
                type: boolean
              paths:
                description: |-
                  paths makes this Restore a drill that reads only these files, and sends them to "kubectl spawnery
                  restore --file". The paths are relative to the data directory. The Restore fails if no client
                  fetches the files.
                items:
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              repository:
                description: repository is the restic repository. Defaults to the
                  group's backup.repository.
                properties:
                  claimName:
                    description: claimName names a PersistentVolumeClaim that holds
                      the repository.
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
                    description: resources are the compute resources of restic. Defaults
                      to small requests and no limits.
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
              size:
                anyOf:
                - type: integer
                - type: string
                description: size is the size of the new claim. Defaults to the group's
                  storage.size.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: size must be greater than zero
                  rule: quantity(string(self)).isGreaterThan(quantity('0'))
              source:
                description: source selects the snapshot.
                minProperties: 1
                properties:
                  before:
                    description: before ignores snapshots that are newer than this
                      time.
                    format: date-time
                    type: string
                  group:
                    description: group is the group in which the snapshot was made.
                      Defaults to groupRef.name.
                    maxLength: 40
                    minLength: 1
                    type: string
                  namespace:
                    description: namespace is the namespace in which the snapshot
                      was made. Defaults to the Restore's namespace.
                    maxLength: 63
                    minLength: 1
                    type: string
                  ordinal:
                    description: ordinal selects the newest snapshot of the world
                      of this ordinal.
                    format: int32
                    maximum: 999
                    minimum: 0
                    type: integer
                  snapshotID:
                    description: snapshotID is restic's ID of the snapshot, or at
                      least its first eight characters.
                    maxLength: 64
                    minLength: 8
                    pattern: ^[0-9a-f]+$
                    type: string
                  title:
                    description: |-
                      title is the title of a private world. A snapshot that has a title is restored only if this field
                      matches. The new claim gets the same title. If the ordinal has no snapshot with the title, the
                      other ordinals are searched.
                    maxLength: 40
                    minLength: 1
                    pattern: ^[a-z0-9_][a-z0-9_-]*$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: set either snapshotID or ordinal
                  rule: has(self.snapshotID) != has(self.ordinal)
                - message: before, group and namespace are only allowed with ordinal
                  rule: '!has(self.snapshotID) || !(has(self.before) || has(self.group)
                    || has(self.__namespace__))'
              stage:
                description: |-
                  stage makes this Restore write the snapshot to a folder in replaced-worlds on the existing claim of
                  targetOrdinal, while the game keeps running. "kubectl spawnery restore --restart" then swaps that
                  folder with the world. It has no effect on a drill. Defaults to false.
                type: boolean
              storageClassName:
                description: |-
                  storageClassName names the StorageClass of the new claim. Defaults to the group's
                  storage.storageClassName.
                maxLength: 253
                minLength: 0
                type: string
              targetOrdinal:
                description: |-
                  targetOrdinal is the ordinal that will use the restored world. Without claimName, the new claim is
                  that ordinal's default claim, such as survival-0-data, which needs no entry in
                  storage.existingClaims. That claim must not exist.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
            required:
            - groupRef
            - source
            type: object
            x-kubernetes-validations:
            - message: spec is immutable; create another Restore
              rule: self == oldSelf
          status:
            description: status is the observed state of the Restore.
            minProperties: 1
            properties:
              blockedSince:
                description: |-
                  blockedSince is when the restore became unable to create its pod. If it is still blocked 15
                  minutes later, it fails. Waiting in the queue does not count as blocked.
                format: date-time
                type: string
              claimName:
                description: claimName is the claim that was created. With spec.stage,
                  it is the claim of the world.
                maxLength: 253
                minLength: 1
                type: string
              completedAt:
                description: completedAt is the time at which the restore succeeded
                  or failed.
                format: date-time
                type: string
              conditions:
                description: |-
                  conditions describe the state of the restore. Succeeded is Unknown until the restore has ended.
                  Its message explains each wait and each failure.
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
                description: files is the number of files in the snapshot.
                format: int64
                minimum: 0
                type: integer
              joinRulesOrigin:
                description: |-
                  joinRulesOrigin identifies the network whose JoinRules are stored with the snapshot. It is unset if
                  there are none. With spec.listWorlds, this field and snapshotID refer to the group's newest snapshot.
                maxLength: 64
                minLength: 1
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status is based on.
                format: int64
                minimum: 0
                type: integer
              phase:
                description: phase summarizes the conditions as Pending, Running,
                  Succeeded or Failed.
                enum:
                - Pending
                - Running
                - Succeeded
                - Failed
                type: string
              podName:
                description: podName is the name of the pod of the restore. The pod
                  is deleted when the restore has ended.
                maxLength: 63
                minLength: 1
                type: string
              repository:
                description: |-
                  repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
                  repository is on a claim.
                maxLength: 507
                minLength: 1
                type: string
              repositoryID:
                description: |-
                  repositoryID is restic's ID of the repository. It is set when the restore ends, if the repository
                  could be opened.
                maxLength: 64
                minLength: 1
                type: string
              sizeBytes:
                description: sizeBytes is the total size of the snapshot's files.
                format: int64
                minimum: 0
                type: integer
              snapshotID:
                description: snapshotID is restic's ID of the snapshot.
                maxLength: 64
                minLength: 1
                type: string
              snapshotTime:
                description: snapshotTime is the time at which the snapshot was taken.
                format: date-time
                type: string
              software:
                description: |-
                  software describes the server software that last ran the world in the snapshot, if known. With
                  spec.listWorlds, it refers to the group's newest snapshot.
                minProperties: 1
                properties:
                  image:
                    description: image is the game's image. If it is unset, the variables
                      are unknown too.
                    maxLength: 512
                    minLength: 1
                    type: string
                  variables:
                    additionalProperties:
                      type: string
                    description: |-
                      variables are the entries of the group's env that selected the version, the server software and
                      the modpack. A value that may hold a secret is replaced with "hidden:" and a short hash.
                    maxProperties: 64
                    type: object
                  version:
                    description: version is the Minecraft version, such as 1.21.4.
                    maxLength: 64
                    minLength: 1
                    type: string
                type: object
              startedAt:
                description: startedAt is the time at which the pod of the restore
                  was created.
                format: date-time
                type: string
              warning:
                description: |-
                  warning explains why a successful Restore may have used the wrong snapshot, for example because an
                  older snapshot is much larger. The Succeeded condition includes this warning.
                maxLength: 2048
                minLength: 1
                type: string
              worlds:
                description: |-
                  worlds is the result of spec.listWorlds, lowest ordinal first. A long list is truncated. To get
                  the rest, repeat the Restore with the next ordinal in source.ordinal until the result is empty.
                items:
                  description: StoredWorld is the newest snapshot of an ordinal in
                    a repository.
                  properties:
                    ordinal:
                      description: ordinal is the number of the world.
                      format: int32
                      maximum: 999
                      minimum: 0
                      type: integer
                    players:
                      description: |-
                        players are the members of a private world at the time of the snapshot. They are unset if the world
                        had no assignment, or if the snapshot does not record them.
                      items:
                        maxLength: 36
                        minLength: 1
                        type: string
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: atomic
                    snapshotID:
                      description: snapshotID is a prefix of restic's ID of the snapshot.
                      maxLength: 64
                      minLength: 1
                      type: string
                    title:
                      description: title is the title of a private world.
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
        - message: the name must have at most 63 characters
          rule: self.metadata.name.size() <= 63
        - message: the new claim must not be named like <group>-<ordinal>-data, because
            a server creates that claim itself; set another spec.claimName and name
            it in the group's storage.existingClaims
          rule: 'has(self.spec.claimName) ? !self.spec.claimName.matches(''-[0-9]+-data$'')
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
