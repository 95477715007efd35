# A server that nobody here wrote: minecraft-protocol, from npm. It has no
# management protocol, so its agent counts players by asking for its status.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: npm
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ephemeral
  image: spawnery.test/npm-server:dev
  maxPlayers: 4
  scaling:
    minReplicas: 1
    maxReplicas: 1
    spareSlots: 0
    scaleDownStabilizationSeconds: 5
  server:
    flavor: Custom
  # How a server of another make learns the forwarding secret is its owner's to say.
  env:
  - name: FORWARDING_SECRET_FILE
    value: /etc/forwarding/secret
  mounts:
  - mountPath: /etc/forwarding
    secret:
      name: production-forwarding
  drain:
    timeoutSeconds: 30
  terminationGracePeriodSeconds: 20
