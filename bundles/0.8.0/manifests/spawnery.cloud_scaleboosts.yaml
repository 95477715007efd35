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
          ScaleBoost temporarily raises the minimum size of an Ephemeral ServerGroup, or pins the group to
          an exact size. It has no status. The group reports its effect in status.boostedReplicas and
          status.pinnedReplicas.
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
            description: spec defines the boost.
            properties:
              expiresAt:
                description: |-
                  expiresAt is the time at which the boost ends, in RFC 3339 format. It is compared with the
                  operator's clock. If unset, the boost never expires.
                format: date-time
                type: string
              groupRef:
                description: |-
                  groupRef names the ServerGroup to boost. A boost does not change the size of a Persistent
                  group, although a boost of mode Add appears in its status.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              mode:
                default: Add
                description: |-
                  mode is Add or Exact. Add raises the group's minimum size by the value of replicas, and
                  several such boosts add up. Exact pins the group to the number of servers in replicas and
                  pauses all Add boosts. If there are several Exact boosts, the newest applies. Empty servers
                  above the pinned size are deleted at once, and occupied servers are retired. Defaults to Add.
                enum:
                - Add
                - Exact
                type: string
              replicas:
                description: |-
                  replicas is the number of servers. With mode Add, it is added to the group's minimum size and
                  must be at least 1. With mode Exact, it is the size of the group and may be 0. The group's
                  maxReplicas applies in both modes.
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
