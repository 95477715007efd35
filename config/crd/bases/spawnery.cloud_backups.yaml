---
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
  - additionalPrinterColumns:
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .status.claimName
      name: Claim
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].reason
      name: Reason
      type: string
    - jsonPath: .status.sizeBytes
      name: Bytes
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Backup copies one world to a restic repository, once. Players stay connected. Deleting a Backup
          does not delete its snapshot.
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
            description: spec defines the backup. It is immutable.
            properties:
              claimName:
                description: |-
                  claimName selects the world on this claim, for example an orphaned claim. The claim must belong
                  to the group.
                maxLength: 253
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'claimName must be the name of a PersistentVolumeClaim:
                    lower case letters, digits, dashes and dots'
                  rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              groupRef:
                description: |-
                  groupRef names the Persistent ServerGroup of the world. The group does not have to exist if
                  claimName and repository are set.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              keepAs:
                description: keepAs is a name for the snapshot. Retention never removes
                  a snapshot that has a name.
                maxLength: 40
                minLength: 1
                pattern: ^[a-zA-Z0-9][a-zA-Z0-9._-]*$
                type: string
              ordinal:
                description: ordinal is the number of the world to back up. Its server
                  may be running or stopped.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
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
            required:
            - groupRef
            type: object
            x-kubernetes-validations:
            - message: spec is immutable; create another Backup
              rule: self == oldSelf
            - message: set either ordinal or claimName
              rule: has(self.ordinal) != has(self.claimName)
          status:
            description: status is the observed state of the Backup.
            minProperties: 1
            properties:
              addedBytes:
                description: addedBytes is the amount of new data that the backup
                  added to the repository.
                format: int64
                minimum: 0
                type: integer
              blockedSince:
                description: |-
                  blockedSince is when the backup became unable to create its pod. If it is still blocked 15 minutes
                  later, it fails. Waiting in the queue does not count as blocked.
                format: date-time
                type: string
              claimName:
                description: claimName is the claim that is backed up.
                maxLength: 253
                minLength: 1
                type: string
              completedAt:
                description: completedAt is the time at which the backup succeeded
                  or failed.
                format: date-time
                type: string
              conditions:
                description: |-
                  conditions describe the state of the backup. Succeeded is Unknown until the backup has ended.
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
              content:
                description: content describes the world on the claim at the time
                  of the backup.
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
              earlierTerrainBytes:
                description: |-
                  earlierTerrainBytes is the size of the main world's terrain in the previous snapshot. It is set only
                  if that snapshot is of another claim, and has more than twice as much terrain.
                format: int64
                minimum: 1
                type: integer
              files:
                description: files is the number of files in the snapshot.
                format: int64
                minimum: 0
                type: integer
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
                description: podName is the name of the pod of the backup. The pod
                  is deleted when the backup has ended.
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
                  repositoryID is restic's ID of the repository. It is set when the backup ends, if the repository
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
                description: software describes the server software that last ran
                  the world in the snapshot, if known.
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
                description: startedAt is the time at which the pod of the backup
                  was created.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 63 characters
          rule: self.metadata.name.size() <= 63
    served: true
    storage: true
    subresources:
      status: {}
