{{/* Selector labels. Never change them: a Deployment's selector is immutable. */}}
{{- define "site-manager.selector" -}}
app.kubernetes.io/name: site-manager
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "site-manager.labels" -}}
{{ include "site-manager.selector" . }}
app.kubernetes.io/component: site-manager
app.kubernetes.io/part-of: site-recovery
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- /* Flux adds +DIGEST to the version of a chart from a registry; a label value cannot contain a plus sign. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}
