metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    spawnery.cloud/created-for: 99999999-9999-9999-9999-999999999999
  labels:
    spawnery.cloud/group: survival
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
    spawnery.cloud/occupied: "true"
    spawnery.cloud/role: server
    spawnery.cloud/server: survival-1
  name: survival-1
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Server
    name: survival-1
    uid: 99999999-9999-9999-9999-999999999999
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              spawnery.cloud/group: survival
          topologyKey: kubernetes.io/hostname
        weight: 100
  automountServiceAccountToken: false
  containers:
  - env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: survival
    - name: SPAWNERY_SERVER
      value: survival-1
    - name: SPAWNERY_ORDINAL
      value: "1"
    - name: SERVER_PORT
      value: "25570"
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
      value: "170"
    - name: EULA
      value: "TRUE"
    - name: INIT_MEMORY
      value: 50%
    - name: MAX_MEMORY
      value: 75%
    - name: GREETING
      value: Welcome to $(SPAWNERY_SERVER)
    - name: DATABASE_PASSWORD
      valueFrom:
        secretKeyRef:
          key: password
          name: database
    - name: REGION
      valueFrom:
        configMapKeyRef:
          key: region
          name: settings
    - name: LOAD_ENV_FROM_FILE
      value: /srv/world/.spawnery-image.env
    image: images.test/purpur:26.1
    imagePullPolicy: IfNotPresent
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
    - containerPort: 25570
      name: minecraft
      protocol: TCP
    resources:
      limits:
        memory: 4Gi
      requests:
        cpu: "2"
        memory: 4Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    stdin: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /srv/world
      name: data
    - mountPath: /tmp
      name: tmp
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    - mountPath: /srv/keys/licence.txt
      name: mount-0
      readOnly: true
      subPath: licence.txt
    - mountPath: /srv/world/plugins/Greeter
      name: mount-1
      readOnly: true
  enableServiceLinks: false
  initContainers:
  - args:
    - prepare
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"survival-1","group":"survival","ordinal":1,"flavor":"Paper","dataDir":"/srv/world","dataVolume":"the
        claim survival-1-data","mountPoints":["plugins/Greeter"],"port":25570,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"acceptEula":true,"properties":{"difficulty":"hard","view-distance":"12"},"graceSeconds":180,"stopToken":"a-stop-token","software":{"image":"images.test/purpur:26.1"}}'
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
    - mountPath: /srv/world
      name: data
    - mountPath: /run/spawnery
      name: spawnery-run
    - mountPath: /etc/spawnery/forwarding
      name: spawnery-forwarding
      readOnly: true
    - mountPath: /spawnery/bin
      name: spawnery-program
  - args:
    - image
    command:
    - /spawnery/bin/agent
    image: images.test/purpur:26.1
    name: spawnery-image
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
    - mountPath: /srv/world
      name: data
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    workingDir: /
  - args:
    - run
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"survival-1","group":"survival","ordinal":1,"flavor":"Paper","dataDir":"/srv/world","dataVolume":"the
        claim survival-1-data","mountPoints":["plugins/Greeter"],"port":25570,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"acceptEula":true,"properties":{"difficulty":"hard","view-distance":"12"},"graceSeconds":180,"stopToken":"a-stop-token","software":{"image":"images.test/purpur:26.1"}}'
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
    - mountPath: /srv/world
      name: data
  nodeSelector:
    example.org/disk: local
  priorityClassName: worlds
  restartPolicy: Always
  securityContext:
    fsGroup: 10002
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: spawnery-server
  terminationGracePeriodSeconds: 180
  tolerations:
  - effect: NoSchedule
    key: example.org/games
    operator: Exists
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        spawnery.cloud/group: survival
    maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: survival-1-data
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
  - name: mount-0
    secret:
      defaultMode: 292
      secretName: licences
  - configMap:
      defaultMode: 292
      name: greeter
    name: mount-1
status: {}
