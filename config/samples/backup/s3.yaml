# A world that is backed up to S3 every night. docs/operations/backup.md explains it.
#
# Create the Secret first, and keep a copy of its values outside the cluster:
#   kubectl create secret generic backups -n minecraft --from-env-file=backups.env
#
# backups.env:
#   RESTIC_REPOSITORY=s3:https://s3.example.org/minecraft-backups
#   RESTIC_PASSWORD=...
#   AWS_ACCESS_KEY_ID=...
#   AWS_SECRET_ACCESS_KEY=...
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: adventure
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: docker.io/itzg/minecraft-server:2026.12.2-java25
  env:
  - {name: TYPE, value: PAPER}
  - {name: VERSION, value: "26.3"}
  - {name: MODRINTH_PROJECTS, value: "viaversion?"} # Lets newer clients join.
  server:
    acceptEula: true # You accept the Minecraft EULA: https://aka.ms/MinecraftEULA
  startupDeadlineSeconds: 600
  maxPlayers: 30
  replicas: 1
  storage:
    size: 10Gi
  backup:
    repository:
      secretRef:
        name: backups
    schedule: "0 4 * * *"
    drillSchedule: "0 6 * * 0"
    timeZone: Europe/Berlin
    keep: 7
    keepDaily: 14
    keepWeekly: 8
    keepMonthly: 12
    exclude: [/logs]
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
