# What kubectl get prints for a StatefulSet that mc-router wakes.
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: creative, namespace: games, uid: 4f0b7d0e-0000-4000-8000-000000000001}
  spec:
    replicas: 0
    persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
    selector: {matchLabels: {game: creative}}
    template:
      metadata:
        labels: {game: creative}
        annotations: {kubectl.kubernetes.io/restartedAt: "2026-01-01T00:00:00Z"}
      spec:
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
        containers:
        - name: game
          image: docker.io/itzg/minecraft-server:java21
          imagePullPolicy: IfNotPresent
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          resources: {}
          envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: private}}]
          ports: [{containerPort: 25585, protocol: TCP}]
          volumeMounts:
          - {name: world, mountPath: /data}
          - {name: files, mountPath: /config}
        volumes:
        - name: files
          configMap: {name: files, defaultMode: 420, items: [{key: shop, path: shop/prices.json}]}
    volumeClaimTemplates:
    - metadata: {name: world}
      spec:
        storageClassName: fast
        resources: {requests: {storage: 20Gi}}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: settings, namespace: games}
  data: {EULA: "true", TYPE: FABRIC, VERSION: "1.20", MAX_PLAYERS: "5", BOT_TOKEN: hunter2}
- apiVersion: v1
  kind: Service
  metadata:
    name: creative
    namespace: games
    annotations: {mc-router.itzg.me/externalServerName: creative.example.org}
  spec:
    selector: {game: creative}
    ports: [{port: 25565}]
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: router, namespace: games}
  spec:
    selector: {matchLabels: {app: router}}
    template:
      metadata: {labels: {app: router}}
      spec:
        containers:
        - name: router
          image: itzg/mc-router:1
          args: [--in-kube-cluster, --auto-scale-up, --auto-scale-down, --auto-scale-down-after=30m]
- apiVersion: v1
  kind: Service
  metadata:
    name: router
    namespace: games
    annotations: {example.org/address: 192.0.2.7}
  spec:
    type: LoadBalancer
    externalTrafficPolicy: Local
    selector: {app: router}
    ports: [{port: 25565}]
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: map, namespace: games}
