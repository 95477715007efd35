# OLM's two operators. The flags are those of operator-framework/operator-lifecycle-manager v0.46.0.
apiVersion: v1
kind: Namespace
metadata:
  name: olm
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: olm
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
- {kind: ServiceAccount, name: default, namespace: olm}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: olm-operator
  namespace: olm
spec:
  selector:
    matchLabels: {app: olm-operator}
  template:
    metadata:
      labels: {app: olm-operator}
    spec:
      containers:
      - name: olm
        image: spawnery.test/olm:dev
        command: [/bin/olm, --namespace=olm, --writeStatusName=, --writePackageServerStatusName=]
        env:
        - {name: OPERATOR_NAMESPACE, value: olm}
        - {name: OPERATOR_NAME, value: olm-operator}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog-operator
  namespace: olm
spec:
  selector:
    matchLabels: {app: catalog-operator}
  template:
    metadata:
      labels: {app: catalog-operator}
    spec:
      containers:
      - name: catalog
        image: spawnery.test/olm:dev
        command:
        - /bin/catalog
        - --namespace=olm
        - --writeStatusName=
        - --opmImage=spawnery.test/opm:dev
        - --util-image=spawnery.test/olm:dev
        - --set-workload-user-id=true
        env:
        - {name: OPERATOR_NAMESPACE, value: olm}
