{{- if include "site-recovery.monitored" (dict "root" . "kind" "ServiceMonitor") }}
{{- range $component := list "control-plane" "tenant-manager" }}
{{- $this := dict "root" $ "component" $component }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $component }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
    {{- with $.Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  endpoints:
    - port: {{ eq $component "tenant-manager" | ternary "metrics" "http" }}
      # Critical alerts are due within a minute.
      interval: 15s
{{- end }}
{{- end }}
{{- if include "site-recovery.monitored" (dict "root" . "kind" "PrometheusRule") }}
{{- $this := dict "root" . "component" "control-plane" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: site-recovery
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- $console := print "console: \"" (trimSuffix "/" (.Values.monitoring.consoleUrl | default "")) }}
  {{- $docs := print "runbook: " (trimSuffix "/" (.Values.monitoring.docsUrl | default "docs")) }}
  {{- .Files.Get "files/monitoring/alerts.yaml" | replace "console: \"" $console | replace "runbook: docs" $docs | trim | nindent 2 }}
  {{- if .Values.monitoring.testAlert }}
    - name: site-recovery-test
      rules:
        # It depends on a metric, so it also shows that Prometheus scrapes the control plane.
        - alert: SiteRecoveryTest
          expr: count by (tenant) (site_recovery_groups)
          labels: {severity: critical}
          annotations:
            summary: "This is a test of the alerts of deployment {{ "{{ $labels.tenant }}" }}. Nothing is wrong."
            description: "To end the test, upgrade the site-recovery chart with --set monitoring.testAlert=false."
  {{- end }}
---
# Loaded by Grafana's dashboard sidecar.
apiVersion: v1
kind: ConfigMap
metadata:
  name: site-recovery-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
    grafana_dashboard: "1"
data:
  site-recovery.json: {{ .Files.Get "files/monitoring/dashboard.json" | fromJson | toJson | quote }}
{{- end }}
