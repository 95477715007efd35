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
  - additionalPrinterColumns:
    - jsonPath: .spec.title
      name: Title
      type: string
    - jsonPath: .spec.players
      name: Players
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          WorldAssignment gives one world of a ServerGroup to a player or a party. It must be named after
          the world, such as islands-17, so each world has at most one assignment. It has no status. The
          group's AssignmentsEnforced condition reports problems. Deleting the assignment stops the world
          and keeps the world's claim.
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
            description: spec defines the world and its members.
            properties:
              groupRef:
                description: groupRef names a ServerGroup that has spec.privateWorlds.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              ordinal:
                description: ordinal is the number of the world. It must be below
                  the group's replicas.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
              players:
                description: |-
                  players lists who may join the world, by UUID or by name. Prefer UUIDs, because another player can
                  later take a name. A player who is removed stays in the world until they leave it.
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
                description: |-
                  title identifies the world within its group, on its claim and in its backups. Players and plugins
                  reach the world as GROUP/TITLE. It is immutable.
                maxLength: 40
                minLength: 1
                pattern: ^[a-z0-9_][a-z0-9_-]*$
                type: string
                x-kubernetes-validations:
                - message: title is immutable, because the world's claim and its backups
                    have it too
                  rule: self == oldSelf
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
        - message: the name must be GROUP-ORDINAL, such as islands-17
          rule: self.metadata.name.startsWith(self.spec.groupRef.name + '-') && self.metadata.name.substring(self.spec.groupRef.name.size()
            + 1) == string(self.spec.ordinal)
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
