# The image of the manager, the agents and the proxies. Empty fields keep the
# image that the chart was packaged with.
image:
  repository: ""
  tag: ""
  # A digest, as sha256:..., takes precedence over the tag.
  digest: ""
  # The pull policy of the manager.
  pullPolicy: IfNotPresent

# Secrets for pulling the manager's image, as [{name: ...}]. Servers and proxies
# use spec.defaults.imagePullSecrets of their Network.
imagePullSecrets: []

# The resources of the manager's container.
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi

# These are set on the manager's pods, and on no server or proxy.
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}

# The namespaces that the manager watches. They must exist. Its role is then bound
# only in them and in its own. An empty list means all namespaces.
watchNamespaces: []

standby:
  # Runs a second manager on another node, and adds a PodDisruptionBudget.
  enabled: false

metrics:
  # Serves the manager's metrics. By default they are plain HTTP on port 8080,
  # without authentication.
  enabled: false
  # Serves them over HTTPS on port 8443 instead, and adds the Service
  # spawnery-metrics. Clients need the ClusterRole spawnery-metrics-reader.
  secure: false
  # The name of a TLS Secret for secure metrics. Without one, the certificate is
  # self-signed.
  certSecret: ""
  prometheusOperator:
    # Adds monitors for the manager and the proxies, and a PrometheusRule with
    # the alerts. It needs metrics.enabled and the Prometheus Operator's CRDs.
    enabled: false
    # Labels for these objects, so that your Prometheus selects them.
    labels: {}
    # The tlsConfig of the ServiceMonitor for secure metrics. If it is empty,
    # Prometheus does not verify the certificate.
    tlsConfig: {}
  dashboards:
    # Adds the ConfigMap spawnery-dashboards for Grafana's sidecar. It needs
    # metrics.enabled.
    enabled: false
    # Its namespace, which must exist. The default is the release's namespace.
    namespace: ""
    # The labels that the sidecar looks for. The default is grafana_dashboard: "1".
    labels: {}
    # Its annotations, for example the one that names a Grafana folder.
    annotations: {}

# More flags for the manager, such as --startup-deadline=10m.
extraArgs: []

admissionPolicy:
  # Installs the policy that lets the manager only create claims, expand them, and mark a restore as complete.
  enabled: true
