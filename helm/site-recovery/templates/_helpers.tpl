{{/* Selector labels. Never change them: a Deployment's selector is immutable. */}}
{{- define "site-recovery.selector" -}}
app.kubernetes.io/name: {{ .component }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- end }}

{{- define "site-recovery.labels" -}}
{{ include "site-recovery.selector" . }}
app.kubernetes.io/component: {{ .component }}
app.kubernetes.io/part-of: site-recovery
app.kubernetes.io/version: {{ .root.Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- /* Flux adds +DIGEST to the version of a chart from a registry; a label value cannot contain a plus sign. */}}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- define "site-recovery.image" -}}
{{- $registry := .root.Values.global.imageRegistry -}}
{{- with $registry }}{{ trimSuffix "/" . }}/{{ end }}{{ .image.repository }}
{{- if .image.digest }}@{{ .image.digest }}{{ else }}:{{ .image.tag | default .root.Chart.AppVersion }}{{ end }}
{{- end }}

{{/* The role manifests use the site-recovery namespace; this replaces it with the release's. */}}
{{- define "site-recovery.roles" -}}
{{- $text := .root.Files.Get .file }}
{{- if not $text }}{{ fail (printf "%s is missing: the tool that fetched this chart dropped its symbolic links, as Flux does for charts in Git. Install from the output of 'helm package' instead" .file) }}{{ end }}
{{- $text | replace "namespace: site-recovery" (printf "namespace: %q" .root.Release.Namespace) | replace "serviceaccount:site-recovery:" (printf "serviceaccount:%s:" .root.Release.Namespace) }}
{{- end }}

{{/* The Restricted Pod Security Standard, with a read-only root. */}}
{{- define "site-recovery.podSecurity" -}}
runAsNonRoot: true
{{- /* OpenShift assigns each namespace a UID range and rejects other UIDs. */}}
{{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "site-recovery.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{- define "site-recovery.monitored" -}}
{{- $kind := printf "monitoring.coreos.com/v1/%s" .kind -}}
{{- if or (eq .root.Values.monitoring.objects "Always") (and (eq .root.Values.monitoring.objects "IfPresent") (.root.Capabilities.APIVersions.Has $kind)) }}yes{{ end }}
{{- end }}

{{/* Not empty if the chart runs the broker. Values that describe another Kafka mean that its address was forgotten. */}}
{{- define "site-recovery.includesBroker" -}}
{{- with .Values.kafka }}
{{- if not .bootstrapServers }}
{{- if or $.Values.strimzi.create .caSecret (ne .securityProtocol "SASL_SSL") (ne (.saslMechanism | default "SCRAM-SHA-512") "SCRAM-SHA-512") }}
{{- fail "kafka.bootstrapServers is missing: set it to the host:port of your Kafka brokers, for example --set kafka.bootstrapServers=kafka.kafka:9093. To use the included broker, reset strimzi.create and the other kafka values instead" }}
{{- end }}yes
{{- end }}
{{- end }}
{{- end }}

{{- define "site-recovery.kafkaCaSecret" -}}
{{- if include "site-recovery.includesBroker" . }}broker-connection{{ else }}{{ .Values.kafka.caSecret | default "" }}{{ end }}
{{- end }}

{{- define "site-recovery.settings" -}}
- name: SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS
  value: {{ .root.Values.kafka.bootstrapServers | default (printf "broker.%s.svc:9093" .root.Release.Namespace) | quote }}
- name: SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL
  value: {{ .root.Values.kafka.securityProtocol }}
{{- if ne .root.Values.kafka.securityProtocol "PLAINTEXT" }}
- name: SITE_RECOVERY_KAFKA_SASL_MECHANISM
  value: {{ .root.Values.kafka.saslMechanism | default "SCRAM-SHA-512" }}
- name: SITE_RECOVERY_KAFKA_LOGIN_DIR
  value: /etc/site-recovery/login
{{- end }}
{{- if include "site-recovery.kafkaCaSecret" .root }}
- name: SITE_RECOVERY_KAFKA_CA_FILE
  value: /etc/site-recovery/kafka/ca.crt
{{- end }}
{{- end }}

{{/* Mounted as files, so that a Secret can be rotated without a restart. */}}
{{- define "site-recovery.kafkaMounts" -}}
{{- if ne .root.Values.kafka.securityProtocol "PLAINTEXT" }}
- {name: login, mountPath: /etc/site-recovery/login, readOnly: true}
{{- end }}
{{- if include "site-recovery.kafkaCaSecret" .root }}
- {name: kafka, mountPath: /etc/site-recovery/kafka, readOnly: true}
{{- end }}
{{- end }}

{{- define "site-recovery.kafkaVolumes" -}}
{{- if ne .root.Values.kafka.securityProtocol "PLAINTEXT" }}
- name: login
  secret: {secretName: {{ .kafkaSecret }}}
{{- end }}
{{- if include "site-recovery.kafkaCaSecret" .root }}
- name: kafka
  secret: {secretName: {{ include "site-recovery.kafkaCaSecret" .root }}}
{{- end }}
{{- end }}

{{/*
By default, a pod leaves a failed node only after five minutes. A failover needs the broker and the control plane, and a new
broker has no topics or users until the tenant-manager has created them.
*/}}
{{- define "site-recovery.tolerations" -}}
- {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 15}
- {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 15}
{{- with .Values.tolerations }}
{{ toYaml . }}
{{- end }}
{{- end }}
