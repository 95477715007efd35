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
  - additionalPrinterColumns:
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .spec.mode
      name: Mode
      type: string
    - jsonPath: .spec.replicas
      name: Replicas
      type: integer
    - jsonPath: .spec.expiresAt
      name: Expires
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ScaleBoost raises the floor of an ephemeral ServerGroup for a while, or holds
          the group at a number of servers. It has no status: what it does shows on the
          group, as status.boostedReplicas and status.pinnedReplicas.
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
              expiresAt:
                description: |-
                  expiresAt is the instant, RFC 3339, from which the boost counts no
                  more, by the operator's clock. Default: it never expires.
                format: date-time
                type: string
              groupRef:
                description: |-
                  groupRef names the ServerGroup that is boosted. A boost of a persistent
                  group moves nothing; with mode Add it shows in the group's status.
                properties:
                  name:
                    description: name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              mode:
                default: Add
                description: |-
                  mode is Add or Exact. Add raises the group's floor by replicas; such
                  boosts of one group add up. Exact pins the group: floor and ceiling are
                  both replicas, of several the newest counts, and Add boosts pause. Empty
                  servers above the number go at once, occupied ones take nobody new and
                  go when their players have left. Default: Add.
                enum:
                - Add
                - Exact
                type: string
              replicas:
                description: |-
                  replicas is a number of servers: at least 1 with mode Add, where it is
                  added to the group's floor, and also 0 with mode Exact, where the group
                  is held at it. The group's maxReplicas binds in either mode.
                format: int32
                maximum: 1000
                minimum: 0
                type: integer
            required:
            - groupRef
            - replicas
            type: object
            x-kubernetes-validations:
            - message: replicas must be at least 1 with mode Add
              rule: self.mode != 'Add' || self.replicas >= 1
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
