# The lobby of examples/minestom.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: hub
  namespace: minecraft
spec:
  image: spawnery.test/minestom:dev
  server:
    flavor: Custom
    acceptEula: null
  env:
  - name: FORWARDING_SECRET
    valueFrom:
      secretKeyRef: {name: production-forwarding, key: secret}
  resources:
    limits:
      memory: 512Mi
