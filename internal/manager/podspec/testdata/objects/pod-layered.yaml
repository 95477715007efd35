metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    spawnery.cloud/created-for: 99999999-9999-9999-9999-999999999999
  labels:
    spawnery.cloud/group: layered
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
    spawnery.cloud/occupied: "true"
    spawnery.cloud/role: server
    spawnery.cloud/server: layered-1
  name: layered-1
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Server
    name: layered-1
    uid: 99999999-9999-9999-9999-999999999999
spec:
  automountServiceAccountToken: false
  containers:
  - env:
    - name: SPAWNERY_NETWORK
      value: production
    - name: SPAWNERY_GROUP
      value: layered
    - name: SPAWNERY_SERVER
      value: layered-1
    - name: SPAWNERY_ORDINAL
      value: "1"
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
    - name: LOAD_ENV_FROM_FILE
      value: /data/.spawnery-image.env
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
    - install
    command:
    - /agent
    image: images.test/spawnery-operator:v1.2.3
    name: install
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
    - mountPath: /spawnery/bin
      name: spawnery-program
  - args:
    - template
    command:
    - /spawnery/bin/agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"layered-1","group":"layered","ordinal":1,"flavor":"Paper","dataDir":"/data","dataVolume":"the
        claim layered-1-data","port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":900,"idleGraceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"the
        game''s image","root":"/","path":"/data","mode":"IfMissing"},{"origin":"image
        images.test/plugins@sha256:4355a46b19d348dc2f57c046f8ef63d4538ebb936000f3c9ee954a27460dd865","root":"/spawnery/layers/2","path":"/survival","mode":"Always"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/base","mode":"IfMissing"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/season-4","mode":"IfMissing"}],"software":{"image":"images.test/purpur:26.1"}}'
    image: images.test/purpur:26.1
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
    - mountPath: /spawnery/layers/2
      name: layer-2
      readOnly: true
    - mountPath: /spawnery/layers/3
      name: layer-3
      readOnly: true
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    workingDir: /
  - args:
    - prepare
    command:
    - /agent
    env:
    - name: SPAWNERY_SERVER_SPEC
      value: '{"server":"layered-1","group":"layered","ordinal":1,"flavor":"Paper","dataDir":"/data","dataVolume":"the
        claim layered-1-data","port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":900,"idleGraceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"the
        game''s image","root":"/","path":"/data","mode":"IfMissing"},{"origin":"image
        images.test/plugins@sha256:4355a46b19d348dc2f57c046f8ef63d4538ebb936000f3c9ee954a27460dd865","root":"/spawnery/layers/2","path":"/survival","mode":"Always"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/base","mode":"IfMissing"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/season-4","mode":"IfMissing"}],"software":{"image":"images.test/purpur:26.1"}}'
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
    - mountPath: /data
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
      value: '{"server":"layered-1","group":"layered","ordinal":1,"flavor":"Paper","dataDir":"/data","dataVolume":"the
        claim layered-1-data","port":25565,"maxPlayers":20,"forwarding":"Velocity","onlineMode":true,"graceSeconds":900,"idleGraceSeconds":60,"stopToken":"a-stop-token","layers":[{"origin":"the
        game''s image","root":"/","path":"/data","mode":"IfMissing"},{"origin":"image
        images.test/plugins@sha256:4355a46b19d348dc2f57c046f8ef63d4538ebb936000f3c9ee954a27460dd865","root":"/spawnery/layers/2","path":"/survival","mode":"Always"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/base","mode":"IfMissing"},{"origin":"claim
        maps","root":"/spawnery/layers/3","path":"/season-4","mode":"IfMissing"}],"software":{"image":"images.test/purpur:26.1"}}'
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
  restartPolicy: Always
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: spawnery-server
  terminationGracePeriodSeconds: 900
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: layered-1-data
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
  - image:
      pullPolicy: IfNotPresent
      reference: images.test/plugins@sha256:4355a46b19d348dc2f57c046f8ef63d4538ebb936000f3c9ee954a27460dd865
    name: layer-2
  - name: layer-3
    persistentVolumeClaim:
      claimName: maps
      readOnly: true
status: {}
