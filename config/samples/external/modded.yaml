# A server outside the cluster. See docs/guides/external-servers.md.
# The key "secret" of the Secret holds the server's own forwarding secret.
apiVersion: spawnery.cloud/v1alpha1
kind: ExternalServer
metadata:
  name: modded
  namespace: minecraft
spec:
  networkRef:
    name: production
  address: modded.example.org:25565
  maxPlayers: 40
  forwardingSecretRef:
    name: modded-forwarding
