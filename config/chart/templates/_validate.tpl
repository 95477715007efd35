{{/* Refuses the mistakes that values.schema.json cannot explain. */}}
{{- define "spawnery.validate" }}
  {{- if not (.Files.Get "files/default.yaml") }}
    {{- fail "This folder has no manifests. Run make chart, and install the package from dist/." }}
  {{- end }}

  {{- if and .Values.metrics.prometheusOperator.enabled (not .Values.metrics.enabled) }}
    {{- fail "metrics.prometheusOperator.enabled needs the manager's metrics. Set metrics.enabled to true." }}
  {{- end }}
  {{- if and (dig "dashboards" "enabled" false .Values.metrics) (not .Values.metrics.enabled) }}
    {{- fail "metrics.dashboards.enabled needs the manager's metrics. Set metrics.enabled to true." }}
  {{- end }}
  {{- if and .Values.metrics.certSecret (not .Values.metrics.secure) }}
    {{- fail "metrics.certSecret needs HTTPS. Set metrics.secure to true." }}
  {{- end }}
  {{- if and .Values.metrics.prometheusOperator.tlsConfig (not .Values.metrics.secure) }}
    {{- fail "metrics.prometheusOperator.tlsConfig needs HTTPS. Set metrics.secure to true." }}
  {{- end }}

  {{- $reserved := dict
    "--leader-elect" "Remove it. Two managers run during an upgrade, and only one may be active."
    "--namespace" "Use helm's --namespace instead."
    "--watch-namespaces" "Use the value watchNamespaces instead."
    "--operator-image" "Use the value image instead."
    "--metrics-bind-address" "Use the value metrics.enabled instead."
    "--metrics-secure" "Use the value metrics.secure instead."
    "--metrics-cert-path" "Use the value metrics.certSecret instead."
    "--health-probe-bind-address" "Remove it. The probes need port 8081."
    "--agent-bind-address" "Remove it. The Service spawnery-agent needs port 9443." }}
  {{- range .Values.extraArgs }}
    {{- $flag := splitList "=" . | first }}
    {{- with get $reserved $flag }}
      {{- fail (printf "extraArgs must not set %s. %s" $flag .) }}
    {{- end }}
  {{- end }}

  {{- range list "app.kubernetes.io/name" "app.kubernetes.io/component" }}
    {{- if hasKey ($.Values.podLabels | default dict) . }}
      {{- fail (printf "podLabels must not set %s. Remove it. The Deployment and the Service select the manager by it." .) }}
    {{- end }}
  {{- end }}
{{- end }}
