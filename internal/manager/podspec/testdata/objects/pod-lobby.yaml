metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
  labels:
    spawnery.cloud/group: lobby
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
    spawnery.cloud/role: server
    spawnery.cloud/server: lobby-bbbb
  name: lobby-bbbb
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Server
    name: lobby-bbbb
    uid: 99999999-9999-9999-9999-999999999999
spec:
  automountServiceAccountToken: false
  containers:
  - env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: lobby
    - name: SPAWNERY_SERVER
      value: lobby-bbbb
    - name: SERVER_PORT
      value: "25565"
    - name: ONLINE_MODE
      value: "FALSE"
    - name: MAX_PLAYERS
      value: "50"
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
    - name: LOAD_ENV_FROM_FILE
      value: /data/.spawnery-image.env
    image: images.test/paper:1.21.4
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
    resources: {}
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
  enableServiceLinks: false
  initContainers:
  - args:
    - prepare
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"lobby-bbbb","group":"lobby","flavor":"Paper","dataDir":"/data","dataVolume":"an
        emptyDir of the pod lobby-bbbb","port":25565,"maxPlayers":50,"forwarding":"Velocity","onlineMode":true,"graceSeconds":60,"stopToken":"a-stop-token"}'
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
      value: '{"server":"lobby-bbbb","group":"lobby","flavor":"Paper","dataDir":"/data","dataVolume":"an
        emptyDir of the pod lobby-bbbb","port":25565,"maxPlayers":50,"forwarding":"Velocity","onlineMode":true,"graceSeconds":60,"stopToken":"a-stop-token"}'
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
status: {}
