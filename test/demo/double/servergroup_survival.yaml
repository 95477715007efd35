# kubectl spawnery exec needs RCON, and kubectl spawnery backup needs a repository.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: survival
  namespace: minecraft
spec:
  server:
    properties:
      enable-rcon: "true"
      rcon.password: only-for-the-demo
  backup:
    repository:
      secretRef: {name: backups}
      claimName: backups
      image: spawnery.test/restic:dev
