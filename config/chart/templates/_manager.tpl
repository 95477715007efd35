{{/* Applies the values of .root to the manager's Deployment .object, in place. */}}
{{- define "spawnery.manager" }}
  {{- $values := deepCopy .root.Values }}
  {{- $template := .object.spec.template }}
  {{- $container := first $template.spec.containers }}

  {{- $image := include "spawnery.image" (dict "packaged" $container.image "chosen" $values.image) }}
  {{- $_ := set $container "image" $image }}
  {{- range $container.env }}
    {{- if eq .name "OPERATOR_IMAGE" }}
      {{- $_ := set . "value" $image }}
    {{- end }}
  {{- end }}
  {{- $_ := set $container "imagePullPolicy" $values.image.pullPolicy }}
  {{- $_ := set $container "resources" ($values.resources | default dict) }}

  {{- if $values.metrics.enabled }}
    {{- include "spawnery.metrics" . }}
  {{- end }}
  {{- with $values.watchNamespaces }}
    {{- $_ := set $container "args" (append $container.args "--watch-namespaces=$(WATCH_NAMESPACES)") }}
    {{- $_ := set $container "env" (append $container.env (dict "name" "WATCH_NAMESPACES" "value" (join "," .))) }}
  {{- end }}
  {{- $_ := set $container "args" (concat $container.args ($values.extraArgs | default list)) }}

  {{- $_ := merge $template.metadata (dict "labels" ($values.podLabels | default dict) "annotations" ($values.podAnnotations | default dict)) }}
  {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" }}
    {{- with get $values $field }}
      {{- $_ := set $template.spec $field . }}
    {{- end }}
  {{- end }}

  {{- if $values.standby.enabled }}
    {{- include "spawnery.standby" . }}
  {{- end }}
{{- end }}

{{/* Applies the patch of config/metrics or config/prometheus to .object, and mounts the certificate. */}}
{{- define "spawnery.metrics" }}
  {{- $metrics := .root.Values.metrics }}
  {{- $pod := .object.spec.template.spec }}
  {{- $container := first $pod.containers }}
  {{- $patch := "files/prometheus/manager_metrics_patch.yaml" }}
  {{- if $metrics.secure }}
    {{- $patch = "files/metrics/manager_patch.yaml" }}
  {{- end }}
  {{- /* Both are JSON patches that append to lists of the container. */}}
  {{- range .root.Files.Get $patch | fromYamlArray }}
    {{- $list := .path | dir | base }}
    {{- $_ := set $container $list (append (get $container $list) .value) }}
  {{- end }}

  {{- with $metrics.certSecret }}
    {{- $mount := dict "name" "metrics-cert" "mountPath" "/etc/metrics-cert" "readOnly" true }}
    {{- $volume := dict "name" $mount.name "secret" (dict "secretName" .) }}
    {{- $_ := set $pod "volumes" (append ($pod.volumes | default list) $volume) }}
    {{- $_ := set $container "volumeMounts" (append ($container.volumeMounts | default list) $mount) }}
    {{- $_ := set $container "args" (append $container.args (print "--metrics-cert-path=" $mount.mountPath)) }}
  {{- end }}
{{- end }}

{{/* Applies the patch of config/standby to .object, and keeps the user's own anti-affinity terms. */}}
{{- define "spawnery.standby" }}
  {{- $patch := .root.Files.Get "files/standby/manager_patch.yaml" | fromYaml }}
  {{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
  {{- $own := dig "affinity" "podAntiAffinity" $required list .object.spec.template.spec }}
  {{- $antiAffinity := $patch.spec.template.spec.affinity.podAntiAffinity }}
  {{- $_ := set $antiAffinity $required (concat $own (get $antiAffinity $required)) }}
  {{- $_ := mergeOverwrite .object.spec $patch.spec }}
{{- end }}

{{/* Prints the image .packaged, with the parts that the values in .chosen replace. */}}
{{- define "spawnery.image" }}
  {{- $version := regexFind "(:[^:/@]+)?(@.+)?$" .packaged }}
  {{- .chosen.repository | default (trimSuffix $version .packaged) }}
  {{- if .chosen.digest }}@{{ .chosen.digest }}
  {{- else if .chosen.tag }}:{{ .chosen.tag }}
  {{- else }}{{ $version }}
  {{- end }}
{{- end }}
