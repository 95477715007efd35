apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  annotations:
    alm-examples: |-
      [
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "Backup",
          "metadata": {
            "name": "survival-0-before-event",
            "namespace": "minecraft"
          },
          "spec": {
            "groupRef": {
              "name": "survival"
            },
            "ordinal": 0
          },
          "status": {
            "claimName": "survival-0-data",
            "phase": "Succeeded",
            "sizeBytes": 2147483648
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ExternalServer",
          "metadata": {
            "name": "modded",
            "namespace": "minecraft"
          },
          "spec": {
            "address": "modded.example.org:25565",
            "forwardingSecretRef": {
              "name": "modded-forwarding"
            },
            "maxPlayers": 40,
            "networkRef": {
              "name": "production"
            }
          },
          "status": {
            "players": 7
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "JoinRule",
          "metadata": {
            "name": "survival-queue",
            "namespace": "minecraft"
          },
          "spec": {
            "groupRef": {
              "name": "survival"
            },
            "networkRef": {
              "name": "production"
            },
            "type": "Queue"
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "Network",
          "metadata": {
            "name": "production",
            "namespace": "minecraft"
          },
          "spec": {
            "onlineMode": true,
            "permissions": [
              {
                "name": "moderators",
                "permissions": [
                  "spawnery.cloud.read"
                ]
              },
              {
                "inherits": [
                  "moderators"
                ],
                "name": "admins",
                "permissions": [
                  "spawnery.*"
                ],
                "players": [
                  "ffffffff-ffff-ffff-ffff-ffffffffffff"
                ]
              }
            ]
          },
          "status": {
            "onlineMode": true,
            "onlinePlayers": 47,
            "proxyGroups": 1,
            "serverGroups": 2
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ProxyGroup",
          "metadata": {
            "name": "edge",
            "namespace": "minecraft"
          },
          "spec": {
            "config": {
              "motd": "\u003cgold\u003eA Spawnery network",
              "playerLimit": 200
            },
            "expose": {
              "nodePort": {
                "port": 30565
              },
              "type": "NodePort"
            },
            "networkRef": {
              "name": "production"
            },
            "replicas": 2,
            "routing": {
              "fallbackGroups": [
                "hub"
              ],
              "forcedHosts": [
                {
                  "groups": [
                    "survival"
                  ],
                  "host": "survival.example.org"
                }
              ]
            }
          },
          "status": {
            "address": "203.0.113.10:30565",
            "connectedPlayers": 47,
            "phase": "Ready",
            "readyReplicas": 2
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "Restore",
          "metadata": {
            "name": "survival-0-restored",
            "namespace": "minecraft"
          },
          "spec": {
            "groupRef": {
              "name": "survival"
            },
            "source": {
              "ordinal": 0
            }
          },
          "status": {
            "claimName": "survival-0-restored",
            "phase": "Succeeded",
            "sizeBytes": 2147483648
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ScaleBoost",
          "metadata": {
            "name": "hub-friday",
            "namespace": "minecraft"
          },
          "spec": {
            "expiresAt": "2031-09-19T23:00:00Z",
            "groupRef": {
              "name": "hub"
            },
            "replicas": 2
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ScaleBoost",
          "metadata": {
            "name": "lobby-pause",
            "namespace": "minecraft"
          },
          "spec": {
            "expiresAt": "2031-10-04T18:00:00Z",
            "groupRef": {
              "name": "lobby"
            },
            "mode": "Exact",
            "replicas": 0
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "Server",
          "metadata": {
            "name": "survival-0",
            "namespace": "minecraft"
          },
          "spec": {
            "groupGeneration": 1,
            "groupRef": {
              "name": "survival"
            },
            "networkRef": {
              "name": "production"
            },
            "ordinal": 0,
            "podHash": "5d41402abc4b2a76"
          },
          "status": {
            "address": "10.0.0.12:25565",
            "joinsOpen": true,
            "phase": "Ready",
            "playableSlots": 30,
            "players": 12,
            "podName": "survival-0",
            "registered": true,
            "slots": 30
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ServerGroup",
          "metadata": {
            "annotations": {
              "kubernetes.io/description": "acceptEula: true means that you accept the Minecraft EULA: https://aka.ms/MinecraftEULA"
            },
            "name": "hub",
            "namespace": "minecraft"
          },
          "spec": {
            "drain": {
              "timeoutSeconds": 60
            },
            "env": [
              {
                "name": "TYPE",
                "value": "PAPER"
              },
              {
                "name": "VERSION",
                "value": "26.3"
              },
              {
                "name": "MODRINTH_PROJECTS",
                "value": "viaversion?"
              }
            ],
            "image": "docker.io/itzg/minecraft-server:2026.12.2-java25",
            "maxPlayers": 50,
            "networkRef": {
              "name": "production"
            },
            "resources": {
              "limits": {
                "memory": "4Gi"
              }
            },
            "scaling": {
              "maxReplicas": 8,
              "minReplicas": 2,
              "scaleDownStabilizationSeconds": 300,
              "spareSlots": 30
            },
            "server": {
              "acceptEula": true
            },
            "slowRetrySeconds": 600,
            "startupDeadlineSeconds": 600,
            "type": "Ephemeral",
            "update": {
              "minReadySeconds": 30
            }
          },
          "status": {
            "freeSlots": 65,
            "onlinePlayers": 35,
            "phase": "Ready",
            "readyReplicas": 2,
            "replicas": 2
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "ServerGroup",
          "metadata": {
            "annotations": {
              "kubernetes.io/description": "acceptEula: true means that you accept the Minecraft EULA: https://aka.ms/MinecraftEULA"
            },
            "name": "survival",
            "namespace": "minecraft"
          },
          "spec": {
            "drain": {
              "timeoutSeconds": 120
            },
            "env": [
              {
                "name": "TYPE",
                "value": "PAPER"
              },
              {
                "name": "VERSION",
                "value": "26.3"
              },
              {
                "name": "MODRINTH_PROJECTS",
                "value": "viaversion?"
              }
            ],
            "image": "docker.io/itzg/minecraft-server:2026.12.2-java25",
            "maxPlayers": 30,
            "networkRef": {
              "name": "production"
            },
            "replicas": 2,
            "resources": {
              "limits": {
                "memory": "4Gi"
              },
              "requests": {
                "cpu": "1",
                "memory": "4Gi"
              }
            },
            "server": {
              "acceptEula": true
            },
            "startupDeadlineSeconds": 600,
            "storage": {
              "size": "10Gi"
            },
            "type": "Persistent"
          },
          "status": {
            "freeSlots": 48,
            "onlinePlayers": 12,
            "phase": "Ready",
            "readyReplicas": 2,
            "replicas": 2
          }
        },
        {
          "apiVersion": "spawnery.cloud/v1alpha1",
          "kind": "WorldAssignment",
          "metadata": {
            "name": "islands-17",
            "namespace": "minecraft"
          },
          "spec": {
            "groupRef": {
              "name": "islands"
            },
            "ordinal": 17,
            "players": [
              "Ada",
              "Ben"
            ],
            "title": "ada-and-ben"
          }
        }
      ]
    capabilities: Seamless Upgrades
    categories: Networking
    certified: "false"
    containerImage: ghcr.io/spawnery/spawnery-operator:v0.9.0
    createdAt: "2027-01-10T09:16:30Z"
    description: Runs Minecraft networks with proxies, autoscaling lobbies and persistent
      worlds.
    features.operators.openshift.io/disconnected: "false"
    features.operators.openshift.io/fips-compliant: "false"
    features.operators.openshift.io/proxy-aware: "false"
    features.operators.openshift.io/tls-profiles: "false"
    features.operators.openshift.io/token-auth-aws: "false"
    features.operators.openshift.io/token-auth-azure: "false"
    features.operators.openshift.io/token-auth-gcp: "false"
    olm.skipRange: '>=0.1.0 <0.9.0'
    operatorframework.io/suggested-namespace: spawnery-system
    operatorframework.io/suggested-namespace-template: '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"spawnery-system","labels":{"pod-security.kubernetes.io/enforce":"restricted","pod-security.kubernetes.io/audit":"restricted","pod-security.kubernetes.io/warn":"restricted"}}}'
    operators.operatorframework.io/builder: operator-sdk-v1.42.3
    operators.operatorframework.io/project_layout: go.kubebuilder.io/v4
    repository: https://github.com/spawnery/spawnery-operator
    support: https://github.com/spawnery/spawnery-operator/issues
  labels:
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
    operatorframework.io/os.linux: supported
  name: spawnery-operator.v0.9.0
  namespace: placeholder
spec:
  apiservicedefinitions: {}
  customresourcedefinitions:
    owned:
    - description: |-
        Backup copies one world to a restic repository, once. Players stay connected. Deleting a Backup
        does not delete its snapshot.
      displayName: Backup
      kind: Backup
      name: backups.spawnery.cloud
      resources:
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          claimName selects the world on this claim, for example an orphaned claim. The claim must belong
          to the group.
        displayName: Claim
        path: claimName
      - description: |-
          groupRef names the Persistent ServerGroup of the world. The group does not have to exist if
          claimName and repository are set.
        displayName: Group
        path: groupRef
      - description: keepAs is a name for the snapshot. Retention never removes a
          snapshot that has a name.
        displayName: Keep as
        path: keepAs
      - description: ordinal is the number of the world to back up. Its server may
          be running or stopped.
        displayName: Ordinal
        path: ordinal
      - description: repository is the restic repository. Defaults to the group's
          backup.repository.
        displayName: Repository
        path: repository
      statusDescriptors:
      - description: addedBytes is the amount of new data that the backup added to
          the repository.
        displayName: Added bytes
        path: addedBytes
      - description: |-
          blockedSince is when the backup became unable to create its pod. If it is still blocked 15 minutes
          later, it fails. Waiting in the queue does not count as blocked.
        displayName: Blocked since
        path: blockedSince
      - description: claimName is the claim that is backed up.
        displayName: Backed-up claim
        path: claimName
      - description: completedAt is the time at which the backup succeeded or failed.
        displayName: Completed
        path: completedAt
      - description: |-
          conditions describe the state of the backup. Succeeded is Unknown until the backup has ended.
          Its message explains each wait and each failure.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: content describes the world on the claim at the time of the backup.
        displayName: Content of the world
        path: content
      - description: |-
          earlierTerrainBytes is the size of the main world's terrain in the previous snapshot. It is set only
          if that snapshot is of another claim, and has more than twice as much terrain.
        displayName: Earlier terrain in bytes
        path: earlierTerrainBytes
      - description: files is the number of files in the snapshot.
        displayName: Files
        path: files
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: phase summarizes the conditions as Pending, Running, Succeeded
          or Failed.
        displayName: Phase
        path: phase
      - description: podName is the name of the pod of the backup. The pod is deleted
          when the backup has ended.
        displayName: Pod
        path: podName
      - description: |-
          repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
          repository is on a claim.
        displayName: Used repository
        path: repository
      - description: |-
          repositoryID is restic's ID of the repository. It is set when the backup ends, if the repository
          could be opened.
        displayName: Repository ID
        path: repositoryID
      - description: sizeBytes is the total size of the snapshot's files.
        displayName: Size in bytes
        path: sizeBytes
      - description: snapshotID is restic's ID of the snapshot.
        displayName: Snapshot ID
        path: snapshotID
      - description: snapshotTime is the time at which the snapshot was taken.
        displayName: Snapshot time
        path: snapshotTime
      - description: software describes the server software that last ran the world
          in the snapshot, if known.
        displayName: Software
        path: software
      - description: startedAt is the time at which the pod of the backup was created.
        displayName: Started
        path: startedAt
      version: v1alpha1
    - description: |-
        ExternalServer is a game server outside the cluster. Routes and commands refer to it by name, like
        a ServerGroup. The operator runs a pod that assigns seats and relays the players' connections. The
        operator never starts or stops the game server.
      displayName: External server
      kind: ExternalServer
      name: externalservers.spawnery.cloud
      resources:
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          address is the server's host and port, such as modded.example.org:25565 or [2001:db8::7]:25565. A
          host name is resolved for each connection, without SRV records. Loopback and link-local addresses
          are refused.
        displayName: Address
        path: address
      - description: displayName is the name that players see. Defaults to the object's
          name.
        displayName: Display name
        path: displayName
      - description: |-
          forwarding is Velocity or None. With None, the server accepts any player name from anyone who can
          connect to it. Defaults to Velocity.
        displayName: Forwarding
        path: forwarding
      - description: |-
          forwardingSecretRef names a Secret whose key "secret" holds this server's own forwarding secret.
          It is required unless forwarding is None. Editing the Secret does not restart any pod.
        displayName: Forwarding secret
        path: forwardingSecretRef
      - description: joinPermission limits who may join. If unset, all players may
          join.
        displayName: Join permission
        path: joinPermission
      - description: maxPlayers is the number of seats. It must not exceed the server's
          own limit.
        displayName: Maximum players
        path: maxPlayers
      - description: networkRef names the Network whose proxies send players to the
          server. It cannot be changed.
        displayName: Network
        path: networkRef
      statusDescriptors:
      - description: |-
          conditions describe the state of the server. Reachable and ForwardingActive explain why it is
          not Ready.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: |-
          players is the number of players on the server, including those who did not come through this
          Network. It is unset while it is unknown.
        displayName: Players
        path: players
      - description: podUID identifies the pod whose agent the conditions describe.
        displayName: Pod UID
        path: podUID
      version: v1alpha1
    - description: |-
        JoinRule bans players, adds players to the allowlist, or turns on the allowlist, maintenance mode
        or a queue. The proxies apply it immediately. It has no status.
      displayName: Join rule
      kind: JoinRule
      name: joinrules.spawnery.cloud
      resources:
      - kind: Network
        name: ""
        version: v1alpha1
      specDescriptors:
      - description: |-
          addresses lists IP addresses and ranges, such as 203.0.113.7 or 2001:db8:1::/48. It is required
          for the type BanAddress. A range that is wider than /8, or /16 for IPv6, is not enforced.
        displayName: Addresses
        path: addresses
      - description: |-
          expiresAt is the time at which the rule ends, in RFC 3339 format. If unset, the rule never
          expires.
        displayName: Expires
        path: expiresAt
      - description: |-
          groupRef names a ServerGroup. It is required for the type Queue, and optional for the type
          Maintenance, which then applies only to this group.
        displayName: Group
        path: groupRef
      - description: |-
          maxLength is the maximum number of players in the queue. It is only allowed for the type Queue.
          Defaults to 500.
        displayName: Maximum queue length
        path: maxLength
      - description: |-
          motd replaces the text in the server list, with the same tags as a ProxyGroup's motd. It
          is only allowed for the type Maintenance.
        displayName: Message of the day
        path: motd
      - description: |-
          names lists players by name. Unlike the players field, it accepts any name that can log in, such
          as *Bedrock or max-m. It is required for the types BanName and AllowName, and optional for Ban and
          Allow.
        displayName: Names
        path: names
      - description: networkRef names the Network whose proxies enforce the rule.
        displayName: Network
        path: networkRef
      - description: players lists players by name or UUID. It is required for the
          types Ban and Allow.
        displayName: Players
        path: players
      - description: reason is shown to the players who are refused.
        displayName: Reason
        path: reason
      - description: type is Ban, Allow, AllowlistOnly, Maintenance, Queue, BanName,
          AllowName or BanAddress.
        displayName: Type
        path: type
      version: v1alpha1
    - description: |-
        Network is a Minecraft network, which consists of proxies and the groups of servers behind them.
        A namespace has one Network. If there are several, only the oldest is accepted.
      displayName: Network
      kind: Network
      name: networks.spawnery.cloud
      resources:
      - kind: ConfigMap
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      - kind: ServiceAccount
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          defaults are settings for all groups of the Network. If a group sets the same field, its
          value replaces the default. The two values are not merged.
        displayName: Group defaults
        path: defaults
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          forwardingSecretRef names the Secret that holds the forwarding secret in the key "secret".
          Servers use it to verify that a player comes from a proxy of this Network. If unset, the
          operator creates the Secret <network>-forwarding with a random value, and keeps it when the
          Network is deleted.
        displayName: Forwarding secret
        path: forwardingSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          luckPerms makes the proxies ask LuckPerms for each permission that spec.permissions neither grants
          nor denies. Grants from LuckPerms apply only to authenticated players. Setting or removing this
          field replaces the proxies.
        displayName: LuckPerms
        path: luckPerms
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          maxConcurrentRollouts limits how many Ephemeral groups may run extra servers for a rollout at the
          same time. The other groups wait. If a rollout does not make progress for ten minutes, the next
          group may start. If unset, there is no limit.
        displayName: Maximum concurrent rollouts
        path: maxConcurrentRollouts
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          networkPolicy selects the NetworkPolicy that the operator creates for each ServerGroup. Ingress
          allows only this Network's proxies to reach the game and the agent, and opens the group's
          additional ports. Strict also blocks outgoing traffic, except to DNS, the manager and
          networkPolicyEgress. Disabled creates no policy. The cluster must enforce NetworkPolicies. A
          change does not restart pods. Defaults to Ingress.
        displayName: Network policy
        path: networkPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Ingress
        - urn:alm:descriptor:com.tectonic.ui:select:Strict
        - urn:alm:descriptor:com.tectonic.ui:select:Disabled
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          networkPolicyEgress lists the destinations that servers may reach in addition to DNS and the
          manager. It is only allowed when networkPolicy is Strict.
        displayName: Allowed egress
        path: networkPolicyEgress
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          onlineMode controls whether players must authenticate with the session server. Changing it
          gives every player a different UUID. If the namespace has claims that the operator manages, a
          change takes effect only after you set the annotation spawnery.cloud/confirm-online-mode to the
          new value. Defaults to true.
        displayName: Online mode
        path: onlineMode
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
      - description: |-
          permissions are the permission groups that the proxies use to authorize players. They take
          precedence over luckPerms. If both are unset, no player has any permission.
        displayName: Permissions
        path: permissions
      statusDescriptors:
      - description: |-
          conditions describe the state of the Network. The types are Accepted, NamespacePrepared,
          ForwardingSecretReady, ForwardingSecretRotating, TicketKeyEnforced, OnlineModeSettled,
          JoinRulesEnforced and ChannelDegraded. Reconciling and Stalled are present only while they are
          True, and ReferencesResolved only while it is False.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: |-
          lastHeartbeatTime is when the manager last wrote this status. It is updated at least once a
          minute. If it is older than three minutes, all statuses in the namespace are stale. It is unset
          unless the Network is accepted.
        displayName: Last heartbeat
        path: lastHeartbeatTime
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: |-
          observedJoinRules is an opaque digest of the JoinRules that this status is based on. Commands such
          as "kubectl spawnery ban" wait for it to be updated. It is unset if the Network has no JoinRules.
        displayName: Observed JoinRules
        path: observedJoinRules
      - description: onlineMode is the online mode that is in effect. It is unset
          until the Network is accepted.
        displayName: Effective online mode
        path: onlineMode
      - description: onlinePlayers is the total number of players on all servers.
        displayName: Players online
        path: onlinePlayers
      - description: proxyGroups is the number of ProxyGroups that belong to this
          Network.
        displayName: Proxy groups
        path: proxyGroups
      - description: serverGroups is the number of ServerGroups that belong to this
          Network.
        displayName: Server groups
        path: serverGroups
      version: v1alpha1
    - description: |-
        ProxyGroup runs the proxies that players connect to. The proxies authenticate players and route
        them to servers.
      displayName: Proxy group
      kind: ProxyGroup
      name: proxygroups.spawnery.cloud
      resources:
      - kind: Pod
        name: ""
        version: v1
      - kind: Service
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          config configures the server list entry, messages, limits and commands of the proxies.
          Changes take effect without a restart, except that changing the name of a ConfigMap replaces
          the proxies.
        displayName: Proxy configuration
        path: config
      - description: drain limits how long a proxy waits for its players before it
          is deleted.
        displayName: Drain
        path: drain
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: expose defines how players reach the proxies.
        displayName: Exposure
        path: expose
      - description: |-
          image is the container image of the proxies. Defaults to the operator's image, which includes
          the proxy.
        displayName: Image
        path: image
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: networkRef names the Network that this group belongs to. It is
          immutable.
        displayName: Network
        path: networkRef
      - description: |-
          podMetadata holds labels and annotations for the pods. A change replaces the proxies one at a
          time.
        displayName: Pod metadata
        path: podMetadata
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: replicas is the desired number of proxies. It is ignored if scaling
          is set. Defaults to 1.
        displayName: Proxies
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          resources are the compute resources of the proxy container. Defaults to the Network's
          defaults.resources.
        displayName: Resources
        path: resources
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:resourceRequirements
      - description: routing defines which servers the proxies send players to.
        displayName: Routing
        path: routing
      - description: |-
          scaling adjusts the number of proxies to the player count. Scaling down does not disconnect
          players. If unset, spec.replicas applies.
        displayName: Scaling
        path: scaling
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          scheduling constrains the nodes on which the proxies run. Defaults to the Network's
          defaults.scheduling.
        displayName: Scheduling
        path: scheduling
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          update defines what happens to the players of a proxy that is removed by a rollout, a
          scale-down or a node drain. Changes take effect without a restart.
        displayName: Update
        path: update
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          upstream puts the group behind a Velocity proxy with modern forwarding. The proxies then take each
          player's name, UUID, skin and address from Velocity, and refuse all other logins. Instead of
          transferring a player, they let Velocity reconnect the player to the next entry of its try list.
          This field can only be set when the group is created. If unset, players connect directly.
        displayName: Upstream proxy
        path: upstream
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      statusDescriptors:
      - description: address is the address that players connect to. It is unset while
          no proxy is reachable.
        displayName: Address for players
        path: address
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          conditions describe the state of the group. The types are Accepted, Available, Progressing,
          StartBlocked, Degraded, NodeDraining, ClientAddressHidden, ConfigApplied and LuckPermsConnected.
          ScalingLimited is present only with spec.scaling, RoutesAllowed with allowedGroups or
          refuseUnknownHosts, and EntriesReady with spec.upstream.entries. Joinable is present only while it
          is False. Reconciling and Stalled are present only while they are True.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: connectedPlayers is the number of players connected to the proxies
          of this group.
        displayName: Players connected
        path: connectedPlayers
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: phase summarizes the conditions as Pending, Ready or Degraded.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: readyReplicas is the number of proxies that accept players.
        displayName: Ready proxies
        path: readyReplicas
      - description: scaling is the latest decision about the number of proxies. It
          is unset without spec.scaling.
        displayName: Scaling
        path: scaling
      version: v1alpha1
    - description: |-
        Restore fills a new PersistentVolumeClaim from a snapshot and verifies the files. It never
        overwrites a world. To use the restored world, name the claim in the group's
        storage.existingClaims. Deleting a Restore does not delete the claim. With spec.drill, it only
        tests the snapshot, and creates no claim.
      displayName: Restore
      kind: Restore
      name: restores.spawnery.cloud
      resources:
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          claimName is the name of the new claim. The claim must not exist yet. Suffixes such as -0-data are
          reserved for the default claims of ordinals. Defaults to the name of the Restore.
        displayName: New claim
        path: claimName
      - description: |-
          drill makes this Restore test the snapshot without restoring it. A drill reads the whole snapshot,
          compares it with what the backup recorded, and checks that it fits into spec.size. A drill does
          not create a claim, so claimName and storageClassName have no effect. Defaults to false.
        displayName: Drill
        path: drill
      - description: |-
          groupRef names the ServerGroup that may use the new claim. The group does not have to exist if
          repository and size are set.
        displayName: Group
        path: groupRef
      - description: |-
          listWorlds makes this Restore only list the source group's worlds in status.worlds, starting at
          source.ordinal. The Restore runs as a drill, but does not read the files in any snapshot. Defaults
          to false.
        displayName: List worlds
        path: listWorlds
      - description: |-
          paths makes this Restore a drill that reads only these files, and sends them to "kubectl spawnery
          restore --file". The paths are relative to the data directory. The Restore fails if no client
          fetches the files.
        displayName: Single files
        path: paths
      - description: repository is the restic repository. Defaults to the group's
          backup.repository.
        displayName: Repository
        path: repository
      - description: size is the size of the new claim. Defaults to the group's storage.size.
        displayName: Size
        path: size
      - description: source selects the snapshot.
        displayName: Source
        path: source
      - description: |-
          stage makes this Restore write the snapshot to a folder in replaced-worlds on the existing claim of
          targetOrdinal, while the game keeps running. "kubectl spawnery restore --restart" then swaps that
          folder with the world. It has no effect on a drill. Defaults to false.
        displayName: Stage
        path: stage
      - description: |-
          storageClassName names the StorageClass of the new claim. Defaults to the group's
          storage.storageClassName.
        displayName: Storage class
        path: storageClassName
      - description: |-
          targetOrdinal is the ordinal that will use the restored world. Without claimName, the new claim is
          that ordinal's default claim, such as survival-0-data, which needs no entry in
          storage.existingClaims. That claim must not exist.
        displayName: Target ordinal
        path: targetOrdinal
      statusDescriptors:
      - description: |-
          blockedSince is when the restore became unable to create its pod. If it is still blocked 15
          minutes later, it fails. Waiting in the queue does not count as blocked.
        displayName: Blocked since
        path: blockedSince
      - description: claimName is the claim that was created. With spec.stage, it
          is the claim of the world.
        displayName: Created claim
        path: claimName
      - description: completedAt is the time at which the restore succeeded or failed.
        displayName: Completed
        path: completedAt
      - description: |-
          conditions describe the state of the restore. Succeeded is Unknown until the restore has ended.
          Its message explains each wait and each failure.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: files is the number of files in the snapshot.
        displayName: Files
        path: files
      - description: |-
          joinRulesOrigin identifies the network whose JoinRules are stored with the snapshot. It is unset if
          there are none. With spec.listWorlds, this field and snapshotID refer to the group's newest snapshot.
        displayName: Origin of the join rules
        path: joinRulesOrigin
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: phase summarizes the conditions as Pending, Running, Succeeded
          or Failed.
        displayName: Phase
        path: phase
      - description: podName is the name of the pod of the restore. The pod is deleted
          when the restore has ended.
        displayName: Pod
        path: podName
      - description: |-
          repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
          repository is on a claim.
        displayName: Used repository
        path: repository
      - description: |-
          repositoryID is restic's ID of the repository. It is set when the restore ends, if the repository
          could be opened.
        displayName: Repository ID
        path: repositoryID
      - description: sizeBytes is the total size of the snapshot's files.
        displayName: Size in bytes
        path: sizeBytes
      - description: snapshotID is restic's ID of the snapshot.
        displayName: Snapshot ID
        path: snapshotID
      - description: snapshotTime is the time at which the snapshot was taken.
        displayName: Snapshot time
        path: snapshotTime
      - description: |-
          software describes the server software that last ran the world in the snapshot, if known. With
          spec.listWorlds, it refers to the group's newest snapshot.
        displayName: Software
        path: software
      - description: startedAt is the time at which the pod of the restore was created.
        displayName: Started
        path: startedAt
      - description: |-
          warning explains why a successful Restore may have used the wrong snapshot, for example because an
          older snapshot is much larger. The Succeeded condition includes this warning.
        displayName: Warning
        path: warning
      - description: |-
          worlds is the result of spec.listWorlds, lowest ordinal first. A long list is truncated. To get
          the rest, repeat the Restore with the next ordinal in source.ordinal until the result is empty.
        displayName: Listed worlds
        path: worlds
      version: v1alpha1
    - description: |-
        ScaleBoost temporarily raises the minimum size of an Ephemeral ServerGroup, or pins the group to
        an exact size. It has no status. The group reports its effect in status.boostedReplicas and
        status.pinnedReplicas.
      displayName: Scale boost
      kind: ScaleBoost
      name: scaleboosts.spawnery.cloud
      resources:
      - kind: ServerGroup
        name: ""
        version: v1alpha1
      specDescriptors:
      - description: |-
          expiresAt is the time at which the boost ends, in RFC 3339 format. It is compared with the
          operator's clock. If unset, the boost never expires.
        displayName: Expires
        path: expiresAt
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          groupRef names the ServerGroup to boost. A boost does not change the size of a Persistent
          group, although a boost of mode Add appears in its status.
        displayName: Group
        path: groupRef
      - description: |-
          mode is Add or Exact. Add raises the group's minimum size by the value of replicas, and
          several such boosts add up. Exact pins the group to the number of servers in replicas and
          pauses all Add boosts. If there are several Exact boosts, the newest applies. Empty servers
          above the pinned size are deleted at once, and occupied servers are retired. Defaults to Add.
        displayName: Mode
        path: mode
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Add
        - urn:alm:descriptor:com.tectonic.ui:select:Exact
      - description: |-
          replicas is the number of servers. With mode Add, it is added to the group's minimum size and
          must be at least 1. With mode Exact, it is the size of the group and may be 0. The group's
          maxReplicas applies in both modes.
        displayName: Servers
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      version: v1alpha1
    - description: |-
        ServerGroup runs a set of identical Minecraft servers, such as lobbies, minigame servers or
        numbered survival worlds.
      displayName: Server group
      kind: ServerGroup
      name: servergroups.spawnery.cloud
      resources:
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      - kind: PodDisruptionBudget
        name: ""
        version: v1
      - kind: Server
        name: ""
        version: v1alpha1
      - kind: Service
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          agentResources are the compute resources of the agent and of the operator's init containers.
          Set them for a CPU quota or for the QoS class Guaranteed. A memory limit must be at least
          128Mi. A change replaces the servers. Defaults to the Network's defaults.agentResources.
        displayName: Agent resources
        path: agentResources
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:resourceRequirements
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          args replaces the arguments of the game image. $(NAME) is replaced with the value of a
          variable.
        displayName: Arguments
        path: args
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          backup defines the backups of the worlds. It is only allowed for a Persistent group. A change does
          not restart pods.
        displayName: Backup (Persistent)
        path: backup
      - description: |-
          command replaces the entrypoint of the game image. $(NAME) is replaced with the value of a
          variable.
        displayName: Command
        path: command
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          configOverlay applies files from ConfigMaps to the data directory before the game starts.
          Later entries are applied on top of earlier entries. The files may contain
          ${SPAWNERY_SERVER}, ${SPAWNERY_GROUP}, ${SPAWNERY_ORDINAL}, and ${env:NAME} for variables in
          server.overlayEnv. Write $${ for a literal ${. Keys that the operator manages are rejected.
          Edits to a ConfigMap apply only to servers that start later; see rolloutOnConfigMapChange.
        displayName: Configuration overlay
        path: configOverlay
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          deferUpdate lets each server keep an old spec until its world is empty or asleep. It applies only
          to a Persistent group. If unset, the servers are recreated without this delay, one at a time.
        displayName: Defer updates (Persistent)
        path: deferUpdate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: displayName is the name of the group that players see. Defaults
          to metadata.name.
        displayName: Display name
        path: displayName
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: drain limits how long a server waits for its players to be moved
          before it is deleted.
        displayName: Drain
        path: drain
      - description: |-
          enforcePlayableSlots refuses logins to a server whose playable seats are taken, even if the player
          requests that server by name. Players with the permission spawnery.join.full.<group> may still
          join, up to maxPlayers, and do not count towards this limit. A change applies to running servers
          and does not kick players. Defaults to false.
        displayName: Enforce playable seats
        path: enforcePlayableSlots
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          env lists environment variables for the game container. Names that start with SPAWNERY_ and
          other variables that the operator sets are rejected.
        displayName: Environment
        path: env
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          envFrom lists Secrets and ConfigMaps whose keys become variables of the game container. Later
          entries take precedence, and env takes precedence over all of them. A server fails to start
          if one of them sets a variable that the operator manages.
        displayName: Environment sources
        path: envFrom
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          expose makes the operator create the Service <group>-game, through which players join without a
          proxy. It needs server.authentication: Game. A change does not restart pods.
        displayName: Expose without a proxy (Persistent)
        path: expose
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          failedRetentionSeconds is the number of seconds for which a failed server is kept for diagnosis.
          In a Persistent group, the server is not replaced during this time, unless you correct the spec,
          the game is frozen, or a group with spec.sleep retries earlier. An Ephemeral group keeps only the
          server that failed last. If that server froze, crashed without exiting or missed its startup
          deadline, it is deleted once its spec is outdated. Defaults to 3600.
        displayName: Retention of failed servers in seconds
        path: failedRetentionSeconds
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: image is the container image of the Minecraft server.
        displayName: Game image
        path: image
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: imagePullPolicy is Always, IfNotPresent or Never. If unset, Kubernetes
          chooses by the image's tag.
        displayName: Image pull policy
        path: imagePullPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          initContainers run one after another, after server.template is copied and before the
          operator writes the game's configuration. If one fails, the server fails to start.
        displayName: Init containers
        path: initContainers
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          joinPermission restricts which players may join this group, whether a proxy picks the server
          or the player is sent there by name. The proxies check it against the Network's permissions
          and luckPerms at each join. A change needs no restart and does not affect players who have
          already joined. If unset, all players may join.
        displayName: Join permission
        path: joinPermission
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: maxPlayers is the maximum number of players on each server.
        displayName: Maximum players per server
        path: maxPlayers
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: mounts lists Secrets and ConfigMaps to mount read-only in the
          game container.
        displayName: Mounts
        path: mounts
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: networkRef names the Network that this group belongs to. It is
          immutable.
        displayName: Network
        path: networkRef
      - description: |-
          playableSlots is the number of seats per server that count as capacity. The remaining seats
          up to maxPlayers are for spectators. A plugin can override the value for its server. Defaults
          to maxPlayers.
        displayName: Playable seats
        path: playableSlots
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: podMetadata holds labels and annotations for the pods. A change
          replaces the servers.
        displayName: Pod metadata
        path: podMetadata
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          ports lists additional ports of the game container, for example for voice chat, votes, web
          maps or metrics. The group's NetworkPolicy allows traffic to them. A sidecar can listen on
          them too.
        displayName: Ports
        path: ports
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          privateWorlds makes the group a pool of worlds, which WorldAssignments give to players.
          spec.replicas limits the number of worlds. If spec.sleep is unset, an empty world sleeps after 300
          seconds. The field applies only to a Persistent group.
        displayName: Private worlds (Persistent)
        path: privateWorlds
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          replicas is the number of servers. It is required for a Persistent group and not allowed for
          an Ephemeral group. Lowering it drains and deletes the servers with the highest ordinals,
          even if they have players. Their claims are kept.
        displayName: Servers (Persistent)
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          resources are the compute resources of the game container. Defaults to the Network's
          defaults.resources.
        displayName: Resources
        path: resources
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:resourceRequirements
      - description: |-
          rolloutOnConfigMapChange replaces the servers when the content of a ConfigMap that they use
          changes. Setting or removing this field also replaces the servers. It does not apply to Secrets.
          Defaults to false.
        displayName: Roll out on ConfigMap changes
        path: rolloutOnConfigMapChange
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          routingStrategy selects how a proxy picks a server of this group: Spread, Fill or Adaptive. It
          overrides routing.strategy of every ProxyGroup. A change applies from the next join, and does not
          restart pods. If unset, each ProxyGroup's strategy applies.
        displayName: Routing strategy
        path: routingStrategy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          scaling configures autoscaling. It is required for an Ephemeral group and not allowed for a
          Persistent group.
        displayName: Scaling (Ephemeral)
        path: scaling
      - description: |-
          scheduledRestart restarts the servers at fixed times. It is only allowed for a Persistent group. A
          change does not restart pods.
        displayName: Scheduled restart (Persistent)
        path: scheduledRestart
      - description: |-
          scheduling constrains the nodes on which the servers run. Defaults to the Network's
          defaults.scheduling.
        displayName: Scheduling
        path: scheduling
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: server configures the Minecraft server in the game container.
        displayName: Game server
        path: server
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          service makes the operator create the Service <group>-server for some of the ports. A change does
          not restart pods. If unset, the group has no Service.
        displayName: Service
        path: service
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          serviceAccountName names the ServiceAccount of the pods. The game, the init containers and the
          sidecars get its token. The name must start with spawnery-game-. Every ServerGroup in the
          namespace can use any account with this prefix. If unset, these containers do not get a token.
        displayName: ServiceAccount
        path: serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          sidecars run beside the game. They start before it, are restarted when they exit, and are stopped
          after it. A sidecar that crashes while the game runs does not affect the server's phase. The
          Server's SidecarsRunning condition reports the crash.
        displayName: Sidecars
        path: sidecars
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          sleep stops a world that has no players, and starts it again when a player joins. It applies only
          to a Persistent group. A change does not restart pods.
        displayName: Sleep (Persistent)
        path: sleep
      - description: |-
          slowRetrySeconds makes the group try again after six starts in a row have failed. It waits this
          many seconds after each further failure, and stays Degraded until a start succeeds. If unset,
          the group waits for a change of its spec or of the annotation spawnery.cloud/retry.
        displayName: Slow retry interval in seconds
        path: slowRetrySeconds
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          startupDeadlineSeconds is the number of seconds that a server may take to become ready. After
          that time, the server fails. Large modpacks need 240 to 540 seconds. Defaults to the
          manager's --startup-deadline, which is 300 seconds by default. A persistent server whose game is
          frozen for this time is restarted.
        displayName: Startup deadline in seconds
        path: startupDeadlineSeconds
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          stoppedOrdinals lists the worlds that must not run. Their servers are drained and deleted, their
          claims are kept, and no player can wake them. It applies only to a Persistent group.
        displayName: Stopped worlds (Persistent)
        path: stoppedOrdinals
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          storage defines the PersistentVolumeClaim of each server. It is required for a Persistent
          group and not allowed for an Ephemeral group. The operator never deletes a claim.
        displayName: Storage (Persistent)
        path: storage
      - description: |-
          terminationGracePeriodSeconds is the number of seconds that a stopping server has to save its
          world before it is killed. Defaults to 60. With that value, a persistent world gets up to 15 minutes
          while its game saves or upgrades it.
        displayName: Termination grace period in seconds
        path: terminationGracePeriodSeconds
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          type is Ephemeral or Persistent. Ephemeral servers are interchangeable and lose their world
          when their pod is deleted. Their number depends on the free seats. Persistent servers are
          numbered, and each keeps its world on a PersistentVolumeClaim. The type is immutable.
        displayName: Type
        path: type
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Ephemeral
        - urn:alm:descriptor:com.tectonic.ui:select:Persistent
      - description: |-
          update defines how the servers of an Ephemeral group are replaced when the spec changes. It
          is not allowed for a Persistent group. By default, servers are retired one at a time, and
          their players may stay without a time limit.
        displayName: Update (Ephemeral)
        path: update
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          volumeMounts lists the volumes to mount in the game container. A mount must not hide the data
          directory or a file that the operator prepares.
        displayName: Volume mounts
        path: volumeMounts
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          volumes lists additional volumes of each pod, for the volumeMounts of the game, the init
          containers and the sidecars.
        displayName: Volumes
        path: volumes
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      statusDescriptors:
      - description: |-
          address is where players reach the Service of spec.expose. It is unset while a load balancer has
          no address. With NodePort, it is unset while the world has no pod.
        displayName: Address
        path: address
      - description: |-
          allowedVersion records the value of the VERSION variable with which the worlds of a Persistent
          group may start.
        displayName: Allowed version
        path: allowedVersion
      - description: backup summarizes the backups. It is unset unless spec.backup
          is set.
        displayName: Backups
        path: backup
      - description: boostSchedules has the state of each entry of spec.scaling.schedules.
        displayName: Boost schedules
        path: boostSchedules
      - description: |-
          boostedReplicas is the sum of the replicas of all active Add boosts, even if maxReplicas
          limits their effect. It is 0 while the group is pinned.
        displayName: Boosted servers
        path: boostedReplicas
      - description: |-
          conditions describe the state of the group. Available says whether it has servers, and Progressing
          whether it is changing. Most other types report a wait or a problem, and many are present only
          while they apply. The manual's reference of conditions lists every type with its reasons.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: |-
          consecutiveFailures is the number of failed server starts since the last successful start. It
          leaves out those that failed because a download service was unavailable.
        displayName: Consecutive failed starts
        path: consecutiveFailures
      - description: |-
          crashSeries counts the recent crashes and freezes of servers that had the current spec and had
          been Ready. It is removed after ten minutes without a crash or freeze.
        displayName: Series of crashes
        path: crashSeries
      - description: |-
          decision is the structured form of an Ephemeral group's lastDecision, including why a scale-down
          keeps each server. It is updated only when another status field changes, so the reasons
          CountUnknown, Occupied, Consolidating and Stabilizing can lag behind the status of a Server.
        displayName: Decision
        path: decision
      - description: |-
          firstRegisteredAt is the time at which a server of this group was first registered with the
          proxies. It is never cleared.
        displayName: First registered
        path: firstRegisteredAt
      - description: |-
          freeSlots is the number of free seats that the proxies can send players to. Autoscaling uses
          decision.provisional instead, which also accounts for reserved seats and starting servers.
        displayName: Free seats
        path: freeSlots
      - description: |-
          game has the version of a Ready server, and the protocols of all Ready servers. While no server
          runs, the field keeps its last value until the spec changes.
        displayName: Game
        path: game
      - description: |-
          identitySource records how the last Ready server of a Persistent group obtained its players'
          UUIDs. The value Name means that it derived them from player names. In online mode, you must
          confirm a change to or from Name.
        displayName: Source of UUIDs
        path: identitySource
      - description: integrity lists the worlds of a Persistent group that were lost.
        displayName: Integrity of the worlds
        path: integrity
      - description: |-
          lastDecision describes the latest scaling decision, with its reason and the numbers that it
          is based on. It is updated when the decision changes.
        displayName: Last decision
        path: lastDecision
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: lastFailureAt is the time of the most recent failed start. It
          is unset until a start fails.
        displayName: Last failure
        path: lastFailureAt
      - description: |-
          lastHungDownloadAt is the time of the latest missed startup deadline that was taken out of
          consecutiveFailures, because the server's output showed a download that hung.
        displayName: Last hung download
        path: lastHungDownloadAt
      - description: lastStart describes the last game that started in a Persistent
          group, even if it never became Ready.
        displayName: Last start
        path: lastStart
      - description: observedGeneration is the generation of the spec that this status
          is based on.
        displayName: Observed generation
        path: observedGeneration
      - description: |-
          observedPodHash is a digest of the pod settings that this status is based on. Restarting the group
          also changes it. A new digest resets consecutiveFailures and crashSeries.
        displayName: Observed pod digest
        path: observedPodHash
      - description: |-
          observedRetry is the last value of the annotation spawnery.cloud/retry that the operator has
          handled, truncated to 253 characters.
        displayName: Observed retry
        path: observedRetry
      - description: onlinePlayers is the total number of players on the servers of
          this group.
        displayName: Players online
        path: onlinePlayers
      - description: |-
          outageAttempts is the number of attempts since the last counted failure that failed because a
          download service was unavailable. They delay the next start, but the group never gives up on them.
        displayName: Attempts in a download outage
        path: outageAttempts
      - description: phase summarizes the conditions as Pending, Ready or Degraded.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: |-
          pinnedReplicas is the replicas value of the newest active Exact boost of an Ephemeral group,
          before maxReplicas is applied. It is unset unless the group is pinned.
        displayName: Pinned servers
        path: pinnedReplicas
      - description: |-
          pinnedUntil is the time at which the Exact boost that pins the group expires. It is unset if
          the group is not pinned or the boost never expires.
        displayName: Pinned until
        path: pinnedUntil
      - description: |-
          preferredServers says which servers receive new players first during a RollingUpdate. It is
          Current once a server with the new spec has been Ready for update.minReadySeconds, and Outdated
          while a crash has paused the rollout. Otherwise it is unset.
        displayName: Preferred servers
        path: preferredServers
      - description: queuedPlayers is the number of players in the group's queue.
          It is unset if there are none.
        displayName: Queued players
        path: queuedPlayers
      - description: readyReplicas is the number of servers that accept players.
        displayName: Ready servers
        path: readyReplicas
      - description: |-
          recentCrashes lists the last five crashes, freezes and failed starts of the group's games, newest
          first. The games' own error lines are in the ConfigMap spawnery-crashes.
        displayName: Recent crashes
        path: recentCrashes
      - description: |-
          refusedServer is the Server whose next pod startProblem is about. Another world may still stop if a
          dry run of its own next pod passes. It is unset if startProblem applies to every world.
        displayName: Refused server
        path: refusedServer
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: replicas is the current number of servers.
        displayName: Servers
        path: replicas
      - description: |-
          scheduledRestart is the state of the scheduled restarts. It is unset unless spec.scheduledRestart
          is set and valid.
        displayName: Scheduled restarts
        path: scheduledRestart
      - description: |-
          shortRuns counts the consecutive runs of the game that ended soon after it became Ready. A
          Persistent group has an entry for each such world, and an Ephemeral group has at most one.
        displayName: Short runs
        path: shortRuns
      - description: sleepingReplicas is the number of worlds that are asleep. It
          is unset unless spec.sleep is set.
        displayName: Sleeping worlds
        path: sleepingReplicas
      - description: |-
          software is what is installed on the newest Ready server, and stays while none runs. New servers of an
          Ephemeral group get the same, until the spec selects other software or an update is requested.
        displayName: Software
        path: software
      - description: |-
          startProblem explains why a Persistent group could not start a world again: its spec is invalid, or
          the API server has refused the next pod in a dry run. While it is set, running worlds are not replaced,
          except as refusedServer describes.
        displayName: Start problem
        path: startProblem
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          updateDeferredSince is the time from which spec.deferUpdate.maxDelaySeconds is measured. It is
          set while the group has spec.deferUpdate and a server has an old spec.
        displayName: Update deferred since
        path: updateDeferredSince
      - description: updatedReplicas is the number of servers that were created from
          the current spec.
        displayName: Up-to-date servers
        path: updatedReplicas
      - description: |-
          worlds has the state of each ordinal below spec.replicas, in order. It is unset unless spec.sleep,
          spec.privateWorlds or spec.stoppedOrdinals is set.
        displayName: Worlds
        path: worlds
      version: v1alpha1
    - description: |-
        Server is a single Minecraft server of a ServerGroup. The operator creates it. Deleting a Server
        moves its players to other servers, and the group creates a replacement if needed.
      displayName: Server
      kind: Server
      name: servers.spawnery.cloud
      resources:
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          claimName is the claim of the group's storage.existingClaims that the server's pod mounts. If
          it is unset, a server with an ordinal mounts the claim <group>-<ordinal>-data.
        displayName: Existing claim
        path: claimName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:PersistentVolumeClaim
      - description: |-
          groupGeneration is the generation of the group when this server was created. It is
          informational. Rollouts compare podHash instead.
        displayName: Group generation
        path: groupGeneration
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: groupRef names the ServerGroup that this server belongs to. It
          is immutable.
        displayName: Group
        path: groupRef
      - description: networkRef names the Network that this server belongs to. It
          is immutable.
        displayName: Network
        path: networkRef
      - description: |-
          ordinal is the number of the server in a Persistent group, starting at 0. The field is unset
          in an Ephemeral group.
        displayName: Ordinal
        path: ordinal
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: |-
          podHash is a digest of the settings that the server's pod is built from. The server is
          outdated when the group's current digest differs.
        displayName: Pod hash
        path: podHash
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          retireReason is the reason why the server stopped accepting new players. It is unset unless
          the server is retired.
        displayName: Retire reason
        path: retireReason
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      statusDescriptors:
      - description: address is the IP address and port at which the proxies reach
          the game.
        displayName: Address in the cluster
        path: address
      - description: |-
          authentication is Game if the game in this server's pod authenticates players itself. Otherwise it
          is unset.
        displayName: Authentication
        path: authentication
      - description: |-
          conditions describe the state of the server. The types are Accepted, Ready, ForwardingActive,
          ForwardingSecretCurrent, ConfigMapsCurrent, TemplateCopied, SettingsRestored, CountsAgree, Lagging,
          DrainProgressing, FieldsIgnored, FoldersWritable and SidecarsRunning.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: content describes a persistent world. It is unset until the agent
          has reported it.
        displayName: Content of the world
        path: content
      - description: |-
          disk describes the file system that holds a persistent world. It is unset until the agent has
          reported it. Older agents do not report it.
        displayName: Disk
        path: disk
      - description: drainStartedAt is the time at which the operator started to move
          players off this server.
        displayName: Drain started
        path: drainStartedAt
      - description: |-
          drainTimeoutSeconds is the last observed value of the group's drain.timeoutSeconds. It
          applies after the group is deleted.
        displayName: Drain timeout in seconds
        path: drainTimeoutSeconds
      - description: |-
          emptySince is the start of the current period without players. The period starts with the
          first report of an empty server after the server became joinable or its last player left. It
          is unset while the server has players or the count is unknown.
        displayName: Empty since
        path: emptySince
      - description: failedAt is the time at which this server failed.
        displayName: Failed
        path: failedAt
      - description: |-
          failedRetentionSeconds is the last observed value of the group's failedRetentionSeconds. It
          applies after the group is deleted.
        displayName: Retention after failure in seconds
        path: failedRetentionSeconds
      - description: |-
          game is the version of the game. It is unset until the agent has reported it. Older agents do not
          report it.
        displayName: Game
        path: game
      - description: |-
          joinsOpen is false while a plugin has closed the server to new players, for example during a
          round. It is unset while the state is unknown.
        displayName: Open for joins
        path: joinsOpen
      - description: |-
          labels are the labels that the server's plugins have published, such as its map. Like the player
          count, they can be updated with a delay.
        displayName: Published labels
        path: labels
      - description: |-
          lastRun describes the game's latest failed start, crash, freeze or intended stop, or a loss of
          readiness that made the server fail. It is kept when the game restarts.
        displayName: Last run
        path: lastRun
      - description: phase is the current stage in the server's lifecycle.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: |-
          playableSlots is the number of slots that count as capacity, as set by a plugin. If unset,
          the group's value applies.
        displayName: Playable seats
        path: playableSlots
      - description: players is the number of players on the server. It is unset while
          the count is unknown.
        displayName: Players
        path: players
      - description: podName is the name of the server's pod.
        displayName: Pod
        path: podName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Pod
      - description: podUID is the UID of the server's pod.
        displayName: Pod UID
        path: podUID
      - description: |-
          readinessLosses is the number of times that this server has lost readiness. It is reset after
          the server has been ready for ten minutes.
        displayName: Readiness losses
        path: readinessLosses
      - description: |-
          readyRestartCount is the restart count of the game's container when the game was last ready. The
          operator uses it to distinguish a crash from a failed restart. It is unset until a restarted game
          has become ready.
        displayName: Restarts when last ready
        path: readyRestartCount
      - description: readySince is the time at which this server last became ready.
        displayName: Ready since
        path: readySince
      - description: registered is true while the proxies may send players to this
          server.
        displayName: Registered with the proxies
        path: registered
      - description: |-
          retiringSince is the time at which this server stopped accepting new players because it was
          retired.
        displayName: Retiring since
        path: retiringSince
      - description: |-
          roundEndedAt is the time at which a plugin reported the end of the round. After that, an exit
          with code 0 is not a failure, even if the server was ready only briefly. It is unset if no
          round has ended, or if the plugin reopened the server.
        displayName: Round ended
        path: roundEndedAt
      - description: servedAt is the time at which the first player joined this server.
        displayName: First player joined
        path: servedAt
      - description: |-
          slots is the maximum number of players that the game accepts. It is unset while the number is
          unknown.
        displayName: Seats
        path: slots
      - description: software is what is installed on the server.
        displayName: Software
        path: software
      - description: startedAt is the time from which the startup deadline is measured.
        displayName: Started
        path: startedAt
      - description: storageResizeError is the error from the attempt to expand the
          server's claim.
        displayName: Storage resize error
        path: storageResizeError
      - description: |-
          storageResizePending is true if the server must restart to complete the expansion of its
          claim.
        displayName: Storage resize pending
        path: storageResizePending
      - description: |-
          tickRate describes how fast the game runs. It is unset while the game or its agent does not
          answer. Like the player count, it can be updated with a delay.
        displayName: Tick rate
        path: tickRate
      - description: |-
          upgradeProgressAt is the time at which a world upgrade last made progress. It is unset unless
          the game is upgrading its world.
        displayName: Last progress of the world upgrade
        path: upgradeProgressAt
      - description: |-
          wasRegistered is true if the server has ever been registered with the proxies. It is set just
          before the first registration and is never cleared.
        displayName: Was registered
        path: wasRegistered
      version: v1alpha1
    - description: |-
        WorldAssignment gives one world of a ServerGroup to a player or a party. It must be named after
        the world, such as islands-17, so each world has at most one assignment. It has no status. The
        group's AssignmentsEnforced condition reports problems. Deleting the assignment stops the world
        and keeps the world's claim.
      displayName: World assignment
      kind: WorldAssignment
      name: worldassignments.spawnery.cloud
      resources:
      - kind: ServerGroup
        name: ""
        version: v1alpha1
      specDescriptors:
      - description: groupRef names a ServerGroup that has spec.privateWorlds.
        displayName: Group
        path: groupRef
      - description: ordinal is the number of the world. It must be below the group's
          replicas.
        displayName: Ordinal
        path: ordinal
      - description: |-
          players lists who may join the world, by UUID or by name. Prefer UUIDs, because another player can
          later take a name. A player who is removed stays in the world until they leave it.
        displayName: Players
        path: players
      - description: |-
          title identifies the world within its group, on its claim and in its backups. Players and plugins
          reach the world as GROUP/TITLE. It is immutable.
        displayName: Title
        path: title
      version: v1alpha1
  description: |
    ## About Minecraft networks

    A [Minecraft](https://www.minecraft.net) network is a set of servers behind one
    address, such as lobbies, minigames and survival worlds. Players connect to a
    proxy, which moves them between the servers. Spawnery runs such a network on
    Kubernetes. You define groups of servers, and the operator manages their pods.
    See the [documentation](https://github.com/spawnery/spawnery-operator/tree/main/docs).

    ## What the operator does

    * **Network** holds the settings that all proxies and servers of a namespace
      share: online mode, permissions, and the secret that authenticates the proxies.
    * **ProxyGroup** runs the proxies. They authenticate players, choose a server,
      let players wait for a free seat, and move players off servers that are
      shutting down. They can also run behind your own Velocity proxy.
    * **ServerGroup** of type Ephemeral runs lobbies and minigames. You set the
      number of seats to keep free, and the minimum and maximum number of servers.
      A scale-down never deletes a server that has players.
    * **ServerGroup** of type Persistent runs numbered worlds, each with a
      PersistentVolumeClaim. The operator has no permission to delete claims.
    * **WorldAssignment** gives a private world to a player or a party.
    * **ExternalServer** adds a server that runs outside the cluster, by its address.
    * **ScaleBoost** temporarily raises the minimum size of a group, for example for
      an event, without a change to the group's manifest.
    * **Backup** copies a world to a restic repository, and **Restore** copies it back
      to a new claim. A Persistent group can schedule its backups.
    * **JoinRule** is a ban, an allowlist, a maintenance mode or a queue.
    * **Server** is a single server that the operator creates. If you delete a Server,
      its players move to other servers, and its group replaces it if needed.

    A sidecar connects each server to the operator, so your server image runs
    unmodified. The operator never edits the specs that you write, so GitOps tools see
    no drift. The operator cannot list or watch Secrets. Servers and proxies keep running while
    the operator is down or is upgraded. Problems and delays are reported as status conditions.

    To get started, install the operator and create a namespace for your network.
    Create a Network, a ProxyGroup and a ServerGroup in it. The examples form a
    complete network. Then check their status:

        kubectl get networks,proxygroups,servergroups,servers -n minecraft

    Players connect to the address in the ProxyGroup's status.

    ## Before you start

    * The cluster must run Kubernetes 1.33 or later, with Linux nodes on amd64 or arm64.
    * Each namespace can have one Network.
    * You must accept the [Minecraft EULA](https://aka.ms/MinecraftEULA), either in
      the server image or with `server.acceptEula: true` in the group. The examples
      set this field. They run Paper, which each server downloads when it starts.
    * With `expose.type: NodePort`, you need a node port that your players can reach.
    * Persistent groups need a StorageClass. Claims are kept when you delete a group,
      a Network or the operator.
    * In online mode, the proxies must be able to reach Mojang's session server.
  displayName: Spawnery
  icon:
  - base64data: PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCAxMjggMTI4IiB3aWR0aD0iMTI4IiBoZWlnaHQ9IjEyOCI+CiAgPHJlY3Qgd2lkdGg9IjEyOCIgaGVpZ2h0PSIxMjgiIHJ4PSIyMCIgZmlsbD0iIzE0MjEzZCIvPgogIDxnIGZpbGw9Im5vbmUiIHN0cm9rZT0iIzhlY2FlNiIgc3Ryb2tlLXdpZHRoPSI1IiBzdHJva2UtbGluZWpvaW49InJvdW5kIj4KICAgIDxwYXRoIGQ9Ik02NCAyMCAxMDIgNDJ2NDRMNjQgMTA4IDI2IDg2VjQyeiIvPgogICAgPHBhdGggZD0iTTI2IDQybDM4IDIyIDM4LTIyTTY0IDY0djQ0Ii8+CiAgPC9nPgogIDxwYXRoIGQ9Ik02NCAyMCAxMDIgNDIgNjQgNjQgMjYgNDJ6IiBmaWxsPSIjNTJiNzg4Ii8+CiAgPGcgZmlsbD0iI2ZmYjcwMyI+CiAgICA8Y2lyY2xlIGN4PSI2NCIgY3k9IjY0IiByPSI4Ii8+CiAgICA8Y2lyY2xlIGN4PSIyNiIgY3k9Ijg2IiByPSI4Ii8+CiAgICA8Y2lyY2xlIGN4PSIxMDIiIGN5PSI4NiIgcj0iOCIvPgogIDwvZz4KPC9zdmc+Cg==
    mediatype: image/svg+xml
  install:
    spec:
      clusterPermissions:
      - rules:
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-assignments
          resources:
          - configmaps
          verbs:
          - get
          - patch
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-channel
          resources:
          - configmaps
          verbs:
          - get
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-channel
          - spawnery-join-rules
          resources:
          - configmaps
          verbs:
          - get
          - patch
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-crashes
          resources:
          - configmaps
          verbs:
          - get
          - patch
        - apiGroups:
          - ""
          resources:
          - configmaps
          - secrets
          - serviceaccounts
          verbs:
          - create
        - apiGroups:
          - ""
          resources:
          - nodes
          verbs:
          - get
          - list
          - watch
        - apiGroups:
          - ""
          resources:
          - persistentvolumeclaims
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resources:
          - persistentvolumes
          verbs:
          - get
        - apiGroups:
          - ""
          resources:
          - pods
          - services
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-proxy
          - spawnery-server
          resources:
          - serviceaccounts
          verbs:
          - get
        - apiGroups:
          - ""
          - events.k8s.io
          resources:
          - events
          verbs:
          - create
          - patch
        - apiGroups:
          - authentication.k8s.io
          resources:
          - tokenreviews
          verbs:
          - create
        - apiGroups:
          - authorization.k8s.io
          resources:
          - subjectaccessreviews
          verbs:
          - create
        - apiGroups:
          - networking.k8s.io
          resources:
          - networkpolicies
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - policy
          resources:
          - poddisruptionbudgets
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - spawnery.cloud
          resources:
          - backups
          - servers
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - spawnery.cloud
          resources:
          - backups/status
          - externalservers/status
          - networks/status
          - proxygroups/status
          - restores/status
          - servergroups/status
          - servers/status
          verbs:
          - get
          - patch
        - apiGroups:
          - spawnery.cloud
          resources:
          - externalservers
          - networks
          - proxygroups
          - servergroups
          verbs:
          - get
          - list
          - watch
        - apiGroups:
          - spawnery.cloud
          resources:
          - joinrules
          - restores
          - scaleboosts
          verbs:
          - create
          - delete
          - get
          - list
          - watch
        - apiGroups:
          - spawnery.cloud
          resources:
          - worldassignments
          verbs:
          - create
          - get
          - list
          - watch
        serviceAccountName: spawnery-manager
      deployments:
      - label:
          app.kubernetes.io/component: manager
          app.kubernetes.io/name: spawnery-operator
        name: spawnery-manager
        spec:
          replicas: 1
          selector:
            matchLabels:
              app.kubernetes.io/component: manager
              app.kubernetes.io/name: spawnery-operator
          strategy: {}
          template:
            metadata:
              annotations:
                kubectl.kubernetes.io/default-container: manager
              labels:
                app.kubernetes.io/component: manager
                app.kubernetes.io/name: spawnery-operator
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                    - matchExpressions:
                      - key: kubernetes.io/arch
                        operator: In
                        values:
                        - amd64
                        - arm64
                      - key: kubernetes.io/os
                        operator: In
                        values:
                        - linux
              containers:
              - args:
                - --leader-elect
                - --health-probe-bind-address=:8081
                command:
                - /manager
                env:
                - name: RELATED_IMAGE_OPERATOR
                  value: ghcr.io/spawnery/spawnery-operator:v0.9.0
                - name: RELATED_IMAGE_RESTIC
                  value: docker.io/restic/restic@sha256:93999df80d4ac6cb148e82d2ef1fe6a81996f17ff535e772723538211b31555a
                - name: POD_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
                - name: POD_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
                - name: OPERATOR_IMAGE
                  value: ghcr.io/spawnery/spawnery-operator:v0.9.0
                image: ghcr.io/spawnery/spawnery-operator:v0.9.0
                imagePullPolicy: IfNotPresent
                livenessProbe:
                  failureThreshold: 6
                  httpGet:
                    path: /healthz
                    port: health
                  periodSeconds: 20
                  timeoutSeconds: 15
                name: manager
                ports:
                - containerPort: 9443
                  name: agents
                - containerPort: 8081
                  name: health
                readinessProbe:
                  failureThreshold: 6
                  httpGet:
                    path: /readyz
                    port: health
                  periodSeconds: 5
                  timeoutSeconds: 15
                resources:
                  limits:
                    memory: 256Mi
                  requests:
                    cpu: 50m
                    memory: 64Mi
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop:
                    - ALL
                  readOnlyRootFilesystem: true
              securityContext:
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              serviceAccountName: spawnery-manager
              terminationGracePeriodSeconds: 15
      permissions:
      - rules:
        - apiGroups:
          - ""
          resources:
          - pods
          verbs:
          - get
        - apiGroups:
          - ""
          resources:
          - secrets
          verbs:
          - create
        - apiGroups:
          - ""
          resourceNames:
          - spawnery-manager-tls
          resources:
          - secrets
          verbs:
          - get
          - patch
          - update
        - apiGroups:
          - coordination.k8s.io
          resources:
          - leases
          verbs:
          - create
        - apiGroups:
          - coordination.k8s.io
          resourceNames:
          - spawnery-manager
          resources:
          - leases
          verbs:
          - get
          - patch
          - update
        - apiGroups:
          - policy
          resources:
          - poddisruptionbudgets
          verbs:
          - create
        - apiGroups:
          - policy
          resourceNames:
          - spawnery-manager
          resources:
          - poddisruptionbudgets
          verbs:
          - get
        - apiGroups:
          - policy
          resourceNames:
          - spawnery-manager-drain
          resources:
          - poddisruptionbudgets
          verbs:
          - delete
          - get
        serviceAccountName: spawnery-manager
    strategy: deployment
  installModes:
  - supported: false
    type: OwnNamespace
  - supported: false
    type: SingleNamespace
  - supported: false
    type: MultiNamespace
  - supported: true
    type: AllNamespaces
  keywords:
  - minecraft
  - game server
  - proxy
  - autoscaling
  links:
  - name: Documentation
    url: https://github.com/spawnery/spawnery-operator/tree/main/docs
  - name: Source code
    url: https://github.com/spawnery/spawnery-operator
  maintainers:
  - email: maintainers@spawnery.cloud
    name: Spawnery maintainers
  maturity: alpha
  minKubeVersion: 1.33.0
  provider:
    name: Spawnery
    url: https://github.com/spawnery
  relatedImages:
  - image: ghcr.io/spawnery/spawnery-operator:v0.9.0
    name: operator
  - image: docker.io/restic/restic@sha256:93999df80d4ac6cb148e82d2ef1fe6a81996f17ff535e772723538211b31555a
    name: restic
  replaces: spawnery-operator.v0.8.0
  version: 0.9.0
