# A PodMonitor cannot send the token of Prometheus' own ServiceAccount, so this is
# a ServiceMonitor (prometheus-operator v0.93.0, pkg/apis/monitoring/v1).
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: spawnery-manager
  namespace: spawnery-system
  labels:
    app.kubernetes.io/name: spawnery-operator
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: spawnery-operator
      app.kubernetes.io/component: metrics
  endpoints:
  - port: https
    scheme: https
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    # The manager's certificate is self-signed unless you give it one.
    tlsConfig:
      insecureSkipVerify: true
    # Keep the group's namespace label instead of the manager's.
    honorLabels: true
