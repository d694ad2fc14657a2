{{/* Selector labels. Never change them: a Deployment's selector is immutable. */}}
{{- define "drbd-operator.selector" -}}
app.kubernetes.io/name: drbd-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "drbd-operator.labels" -}}
{{ include "drbd-operator.selector" . }}
app.kubernetes.io/part-of: site-recovery
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- /* Flux adds +DIGEST to the version of a chart from a registry; a label value cannot contain a plus sign. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- define "drbd-operator.image" -}}
{{- $registry := .Values.global.imageRegistry -}}
{{- with $registry }}{{ trimSuffix "/" . }}/{{ end }}{{ .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{/* The role manifests use the site-recovery namespace; this replaces it with the release's. */}}
{{- define "drbd-operator.roles" -}}
{{- $text := .root.Files.Get .file }}
{{- if not $text }}{{ fail (printf "%s is missing: the tool that fetched this chart dropped its symbolic links, as Flux does for charts in Git. Install from the output of 'helm package' instead" .file) }}{{ end }}
{{- $text | replace "namespace: site-recovery" (printf "namespace: %q" .root.Release.Namespace) | replace "serviceaccount:site-recovery:" (printf "serviceaccount:%s:" .root.Release.Namespace) }}
{{- end }}
