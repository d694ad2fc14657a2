{{/* Selector labels. Never change them: a Deployment's selector is immutable. */}}
{{- define "drbd-agent.selector" -}}
app.kubernetes.io/name: drbd-agent
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "drbd-agent.labels" -}}
{{ include "drbd-agent.selector" . }}
app.kubernetes.io/part-of: site-recovery
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- /* Flux adds +DIGEST to the version of a chart from a registry; a label value cannot contain a plus sign. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- define "drbd-agent.image" -}}
{{- $registry := .Values.global.imageRegistry -}}
{{- with $registry }}{{ trimSuffix "/" . }}/{{ end }}{{ .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{/* The role manifests use the site-recovery namespace; this replaces it with the release's. */}}
{{- define "drbd-agent.roles" -}}
{{- $text := .root.Files.Get .file }}
{{- if not $text }}{{ fail (printf "%s is missing: the tool that fetched this chart dropped its symbolic links, as Flux does for charts in Git. Install from the output of 'helm package' instead" .file) }}{{ end }}
{{- $text | replace "namespace: site-recovery" (printf "namespace: %q" .root.Release.Namespace) | replace "serviceaccount:site-recovery:" (printf "serviceaccount:%s:" .root.Release.Namespace) }}
{{- end }}

{{/* The Restricted Pod Security Standard, with a read-only root; except for the SELinux type and drbdActions. */}}
{{- define "drbd-agent.podSecurity" -}}
{{- /* Kubernetes makes added capabilities effective only for root. */ -}}
runAsNonRoot: {{ not .Values.drbdActions }}
runAsUser: {{ if .Values.drbdActions }}0{{ else }}65532{{ end }}
runAsGroup: 65532
fsGroup: 65532
seccompProfile:
  type: RuntimeDefault
{{- with include "drbd-agent.seLinuxType" . }}
seLinuxOptions:
  type: {{ . }}
{{- end }}
{{- end }}

{{/* SELinux denies the default container type access to the generic netlink sockets through which DRBD reports its state. */}}
{{- define "drbd-agent.seLinuxType" -}}
{{- if .Values.seLinuxType }}{{ .Values.seLinuxType }}
{{- else if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}spc_t
{{- end }}
{{- end }}

{{- define "drbd-agent.containerSecurity" -}}
{{- /* Kubernetes does not accept SYS_ADMIN together with allowPrivilegeEscalation: false. */ -}}
allowPrivilegeEscalation: {{ not (not .Values.drbdActions) }}
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
  {{- if .Values.drbdActions }}
  add: [NET_ADMIN, SYS_ADMIN]
  {{- end }}
{{- end }}

{{/* Identifies the physical cluster. The control plane derives the same ID. */}}
{{- define "drbd-agent.siteId" -}}
{{- if .Values.siteId }}{{ .Values.siteId }}
{{- else }}
{{- $system := lookup "v1" "Namespace" "" "kube-system" }}
{{- if not $system }}{{ fail "siteId is missing and cannot be looked up without cluster access. Set it to the output of: kubectl get namespace kube-system -o jsonpath='{.metadata.uid}' | cut -c1-12" }}{{ end }}
{{- trunc 12 $system.metadata.uid }}
{{- end }}
{{- end }}
