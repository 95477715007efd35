---
# Source: minecraft/templates/secrets.yaml
apiVersion: v1
kind: Secret
metadata:
  name: mc-minecraft-curseforge
  namespace: minecraft
  labels: {release: mc, heritage: Helm, chart: minecraft-5.1.2}
data: {cf-api-key: aHVudGVyMg==}
---
# Source: minecraft/templates/datadir-pvc.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: mc-minecraft-datadir
  namespace: minecraft
  labels: {release: mc, heritage: Helm, chart: minecraft-5.1.2}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 8Gi}}
---
# Source: minecraft/templates/minecraft-svc.yaml
apiVersion: v1
kind: Service
metadata:
  name: mc-minecraft
  namespace: minecraft
  annotations: {example.org/dns: play.example.org}
spec:
  type: NodePort
  selector: {app: mc-minecraft}
  ports:
  - {name: minecraft, port: 25565, targetPort: minecraft, nodePort: 30123}
  - {name: bedrock, port: 19132, targetPort: bedrock, nodePort: 30132, protocol: UDP}
---
# Source: minecraft/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mc-minecraft
  namespace: minecraft
  labels: {release: mc, heritage: Helm, chart: minecraft-5.1.2}
spec:
  selector: {matchLabels: {app: mc-minecraft}}
  template:
    metadata:
      labels: {app: mc-minecraft, app.kubernetes.io/name: minecraft, team: blue}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 3000, fsGroup: 2000}
      nodeSelector: {disk: ssd}
      initContainers:
      - name: install
        image: example.org/tools:1
        imagePullPolicy: IfNotPresent
        command: [sh, -c, "cp /pack/* /plugins"]
        volumeMounts: [{name: datadir, mountPath: /plugins, subPath: server/plugins}]
      containers:
      - name: mc-minecraft
        image: itzg/minecraft-server:latest
        tty: true
        livenessProbe: {exec: {command: [mc-health]}}
        resources: {requests: {memory: 2Gi}}
        env:
        - {name: EULA, value: "TRUE"}
        - {name: TYPE, value: PAPER}
        - {name: VERSION, value: LATEST}
        - {name: ONLINE_MODE, value: "true"}
        - {name: MAX_PLAYERS, value: "40"}
        - {name: ENABLE_RCON, value: "false"}
        - {name: CFG_DB_PASSWORD, value: hunter2$$}
        - name: CF_API_KEY
          valueFrom: {secretKeyRef: {name: mc-minecraft-curseforge, key: cf-api-key}}
        ports:
        - {name: minecraft, containerPort: 25565}
        - {name: bedrock, containerPort: 19132, protocol: UDP}
        volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: datadir, mountPath: /data, subPath: server}
        - {name: backupdir, mountPath: /backups, readOnly: true}
      - name: map
        image: example.org/map:1
        ports: [{name: web, containerPort: 8100}]
        volumeMounts: [{name: datadir, mountPath: /world, subPath: server/world, readOnly: true}]
      volumes:
      - {name: tmp, emptyDir: {}}
      - {name: backupdir, emptyDir: {}}
      - {name: datadir, persistentVolumeClaim: {claimName: mc-minecraft-datadir}}
