{{- if and (hasPrefix "system-" (.Values.priorityClassName | default "")) (or (contains "-gke" .Capabilities.KubeVersion.Version) (.Capabilities.APIVersions.Has "networking.gke.io/v1")) }}
# GKE admits pods with a system priority class only if a quota covers them. Argo CD hides GKE's version from charts.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: drbd-operator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
spec:
  hard: {pods: 5000}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [{{ .Values.priorityClassName }}]}
{{- end }}
