# The Service is headless, so that each manager is scraped by itself. The target
# port is a number, because a Subscription cannot add a named port to the pod.
apiVersion: v1
kind: Service
metadata:
  name: spawnery-metrics
  namespace: spawnery-system
  labels:
    app.kubernetes.io/name: spawnery-operator
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: spawnery-operator
    app.kubernetes.io/component: manager
  ports:
  - name: https
    port: 8443
    targetPort: 8443
