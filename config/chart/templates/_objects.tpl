{{/* Changes .object in place, so that it belongs to the release .root. It prints nothing. */}}
{{- define "spawnery.adapt" }}
  {{- $release := .root.Release }}
  {{- $metadata := .object.metadata }}
  {{- if $metadata.namespace }}
    {{- $_ := set $metadata "namespace" $release.Namespace }}
  {{- end }}
  {{- range .object.subjects }}
    {{- $_ := set . "namespace" $release.Namespace }}
  {{- end }}

  {{- $_ := merge $metadata (dict "labels" (include "spawnery.labels" .root | fromYaml)) }}

  {{- if eq .object.kind "CustomResourceDefinition" }}
    {{- /* Helm does not upgrade the CRDs in a chart's folder crds/, so they are templates. Deleting
    them would delete every network. */}}
    {{- $_ := merge $metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep")) }}
  {{- else if eq .object.kind "Deployment" }}
    {{- include "spawnery.manager" . }}
  {{- else if hasPrefix "monitoring.coreos.com/" .object.apiVersion }}
    {{- $_ := mergeOverwrite $metadata.labels (.root.Values.metrics.prometheusOperator.labels | default dict) }}
    {{- if and (eq .object.kind "ServiceMonitor") .root.Values.metrics.prometheusOperator.tlsConfig }}
      {{- $_ := set (first .object.spec.endpoints) "tlsConfig" .root.Values.metrics.prometheusOperator.tlsConfig }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Prints the labels of every object of the release. */}}
{{- define "spawnery.labels" -}}
app.kubernetes.io/name: {{ quote .Chart.Name }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
app.kubernetes.io/managed-by: {{ quote .Release.Service }}
app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
{{- end }}
