apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: extended
  namespace: minecraft
  uid: 77777777-7777-7777-7777-777777777777
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: images.test/paper:1
  maxPlayers: 20
  scaling: {minReplicas: 1, maxReplicas: 2, spareSlots: 0}
  server:
    template:
    - persistentVolumeClaim: {name: maps}
  resources:
    limits: {memory: 2Gi}
  podMetadata:
    labels: {app.kubernetes.io/part-of: minigames}
    annotations: {prometheus.io/scrape: "true"}
  command: [java]
  args: [-jar, server.jar, --nogui]
  env:
  - name: WEBHOOK
    valueFrom: {secretKeyRef: {name: discord, key: webhook, optional: true}}
  envFrom:
  - configMapRef: {name: settings}
  - {prefix: DB_, secretRef: {name: database, optional: true}}
  ports:
  - {name: voice, port: 24454, protocol: UDP, from: Anywhere}
  - {name: map, port: 8100, from: Anywhere}
  - {name: rcon, port: 25575}
  service:
    type: NodePort
    annotations: {example.org/team: maps}
    ports:
    - {name: voice, nodePort: 30454}
    - {name: map, port: 80}
  volumes:
  - {name: replays, persistentVolumeClaim: {claimName: replays}}
  - {name: schematics, persistentVolumeClaim: {claimName: schematics, readOnly: true}}
  - {name: scratch, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
  - {name: scripts, configMap: {name: scripts}}
  - {name: keys, secret: {secretName: keys, optional: true}}
  volumeMounts:
  - {name: replays, mountPath: /data/replays, subPathExpr: $(SPAWNERY_SERVER)}
  - {name: schematics, mountPath: /schematics}
  initContainers:
  - name: fetch
    image: images.test/tools:1
    command: [sh, /scripts/fetch.sh]
    workingDir: /data
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: scripts, mountPath: /scripts}
  sidecars:
  - name: upload
    image: images.test/tools:1
    imagePullPolicy: Always
    args: [upload, $(SPAWNERY_SERVER)]
    env:
    - {name: SERVER_PORT, value: "25565"}
    envFrom:
    - secretRef: {name: bucket}
    resources:
      limits: {memory: 64Mi}
    volumeMounts:
    - {name: data, mountPath: /logs, subPath: logs, readOnly: true}
    - {name: scratch, mountPath: /scratch}
    - {name: keys, mountPath: /keys}
