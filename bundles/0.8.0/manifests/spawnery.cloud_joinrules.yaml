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
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .spec.players
      name: Players
      type: string
    - jsonPath: .spec.names
      name: Names
      priority: 1
      type: string
    - jsonPath: .spec.addresses
      name: Addresses
      priority: 1
      type: string
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .spec.expiresAt
      name: Expires
      type: string
    - jsonPath: .metadata.annotations.spawnery\.cloud/requested-by
      name: By
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          JoinRule bans players, adds players to the allowlist, or turns on the allowlist, maintenance mode
          or a queue. The proxies apply it immediately. It has no status.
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
            description: spec defines the rule.
            properties:
              addresses:
                description: |-
                  addresses lists IP addresses and ranges, such as 203.0.113.7 or 2001:db8:1::/48. It is required
                  for the type BanAddress. A range that is wider than /8, or /16 for IPv6, is not enforced.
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
                description: |-
                  expiresAt is the time at which the rule ends, in RFC 3339 format. If unset, the rule never
                  expires.
                format: date-time
                type: string
              groupRef:
                description: |-
                  groupRef names a ServerGroup. It is required for the type Queue, and optional for the type
                  Maintenance, which then applies only to this group.
                properties:
                  name:
                    description: name is the name of a ServerGroup in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              maxLength:
                description: |-
                  maxLength is the maximum number of players in the queue. It is only allowed for the type Queue.
                  Defaults to 500.
                format: int32
                maximum: 10000
                minimum: 1
                type: integer
              motd:
                description: |-
                  motd replaces the text in the server list, with the same tags as a ProxyGroup's motd. It
                  is only allowed for the type Maintenance.
                maxLength: 512
                minLength: 1
                type: string
              names:
                description: |-
                  names lists players by name. Unlike the players field, it accepts any name that can log in, such
                  as *Bedrock or max-m. It is required for the types BanName and AllowName, and optional for Ban and
                  Allow.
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
                description: networkRef names the Network whose proxies enforce the
                  rule.
                properties:
                  name:
                    description: name is the name of a Network in the same namespace.
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              players:
                description: players lists players by name or UUID. It is required
                  for the types Ban and Allow.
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
                description: reason is shown to the players who are refused.
                maxLength: 256
                minLength: 1
                type: string
              type:
                description: type is Ban, Allow, AllowlistOnly, Maintenance, Queue,
                  BanName, AllowName or BanAddress.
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
            - message: players is required for the types Ban and Allow, and forbidden
                for the others
              rule: has(self.players) == (self.type in ['Ban', 'Allow'])
            - message: groupRef is required for type Queue, optional for Maintenance,
                and forbidden for the others
              rule: self.type == 'Maintenance' || has(self.groupRef) == (self.type
                == 'Queue')
            - message: motd is only allowed for type Maintenance
              rule: '!has(self.motd) || self.type == ''Maintenance'''
            - message: maxLength is only allowed for type Queue
              rule: '!has(self.maxLength) || self.type == ''Queue'''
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
