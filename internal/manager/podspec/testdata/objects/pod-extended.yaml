metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    prometheus.io/scrape: "true"
    spawnery.cloud/init-containers: fetch
    spawnery.cloud/sidecars: upload
  labels:
    app.kubernetes.io/part-of: minigames
    spawnery.cloud/group: extended
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
    spawnery.cloud/role: server
    spawnery.cloud/server: extended-bbbb
    spawnery.cloud/writes-9fb01f36a0018f5d: "true"
  name: extended-bbbb
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Server
    name: extended-bbbb
    uid: 99999999-9999-9999-9999-999999999999
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - -jar
    - server.jar
    - --nogui
    command:
    - java
    env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: extended
    - name: SPAWNERY_SERVER
      value: extended-bbbb
    - name: SERVER_PORT
      value: "25565"
    - name: ONLINE_MODE
      value: "FALSE"
    - name: MAX_PLAYERS
      value: "20"
    - name: ENABLE_STATUS
      value: "TRUE"
    - name: MANAGEMENT_SERVER_ENABLED
      value: "TRUE"
    - name: MANAGEMENT_SERVER_HOST
      value: 127.0.0.1
    - name: MANAGEMENT_SERVER_PORT
      value: "25585"
    - name: MANAGEMENT_SERVER_TLS_ENABLED
      value: "FALSE"
    - name: STOP_DURATION
      value: "50"
    - name: INIT_MEMORY
      value: 50%
    - name: MAX_MEMORY
      value: 75%
    - name: ENABLE_AUTOPAUSE
      value: "FALSE"
    - name: ENABLE_AUTOSTOP
      value: "FALSE"
    - name: WEBHOOK
      valueFrom:
        secretKeyRef:
          key: webhook
          name: discord
          optional: true
    - name: SPAWNERY_OWN_ENV_FILE
      value: $(LOAD_ENV_FROM_FILE)
    - name: LOAD_ENV_FROM_FILE
      value: /data/.spawnery-image.env
    envFrom:
    - configMapRef:
        name: settings
    - prefix: DB_
      secretRef:
        name: database
        optional: true
    image: images.test/paper:1
    lifecycle:
      preStop:
        httpGet:
          httpHeaders:
          - name: X-Spawnery-Stop
            value: a-stop-token
          path: /v1/stop
          port: 9357
    name: server
    ports:
    - containerPort: 25565
      name: minecraft
      protocol: TCP
    - containerPort: 8100
      name: map
      protocol: TCP
    - containerPort: 25575
      name: rcon
      protocol: TCP
    - containerPort: 24454
      name: voice
      protocol: UDP
    resources:
      limits:
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    stdin: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    - mountPath: /data/replays
      name: replays
      subPathExpr: $(SPAWNERY_SERVER)
    - mountPath: /schematics
      name: schematics
  enableServiceLinks: false
  initContainers:
  - args:
    - template
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"extended-bbbb","group":"extended","flavor":"Paper","dataDir":"/data","dataVolume":"an
        emptyDir of the pod extended-bbbb","mountPoints":["logs","replays"],"port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"claim
        maps","root":"/spawnery/layers/1","path":"/","mode":"Always"}],"itzg":{"derivedHeap":"75%","sizedHeap":"1536M"},"envFrom":{"sources":["ConfigMap
        settings","Secret database"],"shadowed":["INIT_MEMORY","MAX_MEMORY","MEMORY"]}}'
    image: images.test/spawnery-operator:v1.2.3
    name: template
    resources:
      limits:
        memory: 256Mi
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /spawnery/data
      name: data
    - mountPath: /spawnery/layers/1
      name: layer-1
      readOnly: true
  - command:
    - sh
    - /scripts/fetch.sh
    env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: extended
    - name: SPAWNERY_SERVER
      value: extended-bbbb
    image: images.test/tools:1
    name: fetch
    resources: {}
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /scripts
      name: scripts
    workingDir: /data
  - args:
    - prepare
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"extended-bbbb","group":"extended","flavor":"Paper","dataDir":"/data","dataVolume":"an
        emptyDir of the pod extended-bbbb","mountPoints":["logs","replays"],"port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"claim
        maps","root":"/spawnery/layers/1","path":"/","mode":"Always"}],"itzg":{"derivedHeap":"75%","sizedHeap":"1536M"},"envFrom":{"sources":["ConfigMap
        settings","Secret database"],"shadowed":["INIT_MEMORY","MAX_MEMORY","MEMORY"]}}'
    envFrom:
    - configMapRef:
        name: settings
      prefix: SPAWNERY_FROM_0_
    - prefix: SPAWNERY_FROM_1_DB_
      secretRef:
        name: database
        optional: true
    image: images.test/spawnery-operator:v1.2.3
    name: prepare
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /run/spawnery
      name: spawnery-run
    - mountPath: /etc/spawnery/forwarding
      name: spawnery-forwarding
      readOnly: true
    - mountPath: /spawnery/bin
      name: spawnery-program
  - args:
    - run
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"extended-bbbb","group":"extended","flavor":"Paper","dataDir":"/data","dataVolume":"an
        emptyDir of the pod extended-bbbb","mountPoints":["logs","replays"],"port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"claim
        maps","root":"/spawnery/layers/1","path":"/","mode":"Always"}],"itzg":{"derivedHeap":"75%","sizedHeap":"1536M"},"envFrom":{"sources":["ConfigMap
        settings","Secret database"],"shadowed":["INIT_MEMORY","MAX_MEMORY","MEMORY"]}}'
    image: images.test/spawnery-operator:v1.2.3
    name: agent
    ports:
    - containerPort: 9357
      name: agent
      protocol: TCP
    readinessProbe:
      failureThreshold: 5
      httpGet:
        path: /readyz
        port: 9357
      periodSeconds: 2
      timeoutSeconds: 5
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 10m
        memory: 32Mi
    restartPolicy: Always
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /run/spawnery
      name: spawnery-run
    - mountPath: /etc/spawnery/forwarding
      name: spawnery-forwarding
      readOnly: true
    - mountPath: /etc/spawnery/channel
      name: spawnery-channel
      readOnly: true
    - mountPath: /var/run/secrets/spawnery
      name: spawnery-token
      readOnly: true
    - mountPath: /data
      name: data
      readOnly: true
  - args:
    - upload
    - $(SPAWNERY_SERVER)
    env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: extended
    - name: SPAWNERY_SERVER
      value: extended-bbbb
    - name: SERVER_PORT
      value: "25565"
    envFrom:
    - secretRef:
        name: bucket
    image: images.test/tools:1
    imagePullPolicy: Always
    name: upload
    resources:
      limits:
        memory: 64Mi
    restartPolicy: Always
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    volumeMounts:
    - mountPath: /keys
      name: keys
    - mountPath: /logs
      name: data
      readOnly: true
      subPath: logs
    - mountPath: /scratch
      name: scratch
  restartPolicy: Never
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: spawnery-server
  terminationGracePeriodSeconds: 60
  volumes:
  - emptyDir: {}
    name: data
  - emptyDir: {}
    name: tmp
  - emptyDir: {}
    name: spawnery-program
  - emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: spawnery-run
  - name: spawnery-forwarding
    secret:
      defaultMode: 292
      secretName: production-forwarding
  - configMap:
      defaultMode: 292
      name: spawnery-channel
    name: spawnery-channel
  - name: spawnery-token
    projected:
      sources:
      - serviceAccountToken:
          audience: spawnery-operator
          expirationSeconds: 600
          path: token
  - name: layer-1
    persistentVolumeClaim:
      claimName: maps
      readOnly: true
  - name: keys
    secret:
      defaultMode: 292
      optional: true
      secretName: keys
  - name: replays
    persistentVolumeClaim:
      claimName: replays
  - name: schematics
    persistentVolumeClaim:
      claimName: schematics
      readOnly: true
  - emptyDir:
      medium: Memory
      sizeLimit: 64Mi
    name: scratch
  - configMap:
      defaultMode: 292
      name: scripts
    name: scripts
status: {}
---
metadata:
  annotations:
    example.org/team: maps
    spawnery.cloud/chosen-annotations: example.org/team
  labels:
    spawnery.cloud/group: extended
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
    spawnery.cloud/role: server
  name: extended-server
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: ServerGroup
    name: extended
    uid: 77777777-7777-7777-7777-777777777777
spec:
  externalTrafficPolicy: Local
  ports:
  - name: map
    port: 80
    protocol: TCP
    targetPort: map
  - name: voice
    nodePort: 30454
    port: 24454
    protocol: UDP
    targetPort: voice
  selector:
    spawnery.cloud/group: extended
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/role: server
  type: NodePort
status:
  loadBalancer: {}
