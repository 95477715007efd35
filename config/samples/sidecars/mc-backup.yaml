# A world with itzg's mc-backup as a sidecar. docs/guides/sidecars.md explains it.
#
# This sample has not been run. It was checked against the sources of itzg/docker-mc-backup 2026.8.2
# and itzg/docker-minecraft-server 2026.8.1.
#
# Create the RCON password first:
#   kubectl create secret generic smp-rcon -n minecraft --from-literal=password="$(openssl rand -hex 16)"
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: smp-backups
  namespace: minecraft
spec:
  # With more than one replica on several nodes, use ReadWriteMany.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 50Gi
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: smp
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
  # The image turns RCON on by default, on port 25575.
  - name: RCON_PASSWORD
    valueFrom:
      secretKeyRef: {name: smp-rcon, key: password}
  server:
    acceptEula: true # You accept the Minecraft EULA: https://aka.ms/MinecraftEULA
  startupDeadlineSeconds: 600
  maxPlayers: 30
  replicas: 1
  storage:
    size: 10Gi
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
  volumes:
  - name: backups
    persistentVolumeClaim:
      claimName: smp-backups
  sidecars:
  - name: backup
    image: docker.io/itzg/mc-backup:2026.8.2
    env:
    - name: RCON_PASSWORD
      valueFrom:
        secretKeyRef: {name: smp-rcon, key: password}
    # Each world needs its own directory, because old archives are deleted by age, whatever their name.
    - {name: DEST_DIR, value: /backups/$(SPAWNERY_SERVER)}
    # The sidecar starts before the game, and exits if RCON does not answer after this delay.
    - {name: INITIAL_DELAY, value: 10m}
    # CRON_SCHEDULE does not work, because it needs root.
    - {name: BACKUP_INTERVAL, value: 6h}
    - {name: PRUNE_BACKUPS_DAYS, value: "7"}
    volumeMounts:
    - {name: data, mountPath: /data, readOnly: true}
    - {name: backups, mountPath: /backups}
    resources:
      requests:
        cpu: 50m
        memory: 64Mi
      limits:
        memory: 512Mi
