apiVersion: apps/v1
kind: Deployment
metadata:
  name: spawnery-manager
  namespace: spawnery-system
  labels:
    app.kubernetes.io/name: spawnery-operator
    app.kubernetes.io/component: manager
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: spawnery-operator
      app.kubernetes.io/component: manager
  template:
    metadata:
      labels:
        app.kubernetes.io/name: spawnery-operator
        app.kubernetes.io/component: manager
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: spawnery-manager
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: manager
        image: spawnery-operator
        imagePullPolicy: IfNotPresent
        command: [/manager]
        args:
        - --leader-elect
        - --health-probe-bind-address=:8081
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        # With its pod's name, a restarted manager does not wait for its own Lease,
        # and the manager can outlast the drain of the only node.
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        # The image for agents and proxies. It is the manager's image unless an
        # overlay changes it.
        - name: OPERATOR_IMAGE
          value: spawnery-operator
        ports:
        - name: agents
          containerPort: 9443
        - name: health
          containerPort: 8081
        # The probes tolerate a node whose CPU is saturated. A restart would not help there.
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 20
          timeoutSeconds: 15
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
          timeoutSeconds: 15
          failureThreshold: 6
        resources:
          requests:
            cpu: 50m
            memory: 64Mi
          limits:
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
      terminationGracePeriodSeconds: 15
