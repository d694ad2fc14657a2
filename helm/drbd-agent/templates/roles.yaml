{{ include "drbd-agent.roles" (dict "root" . "file" "files/agent/rbac.yaml") }}
{{- if .Values.drbdActions }}
---
{{ include "drbd-agent.roles" (dict "root" . "file" "files/agent/rbac-actions.yaml") }}
{{- end }}
{{- if .Values.controlPlaneAccess.create }}
---
{{ include "drbd-agent.roles" (dict "root" . "file" "files/roles/rbac-workload.yaml") }}
{{- if .Values.controlPlaneAccess.network }}
---
{{ include "drbd-agent.roles" (dict "root" . "file" "files/roles/rbac-network.yaml") }}
{{- end }}
{{- end }}
{{- /* Before 1.32 a token does not identify its node, so the policy would deny every write. */}}
{{- if or (eq .Values.ownNodePolicy "Always") (and (eq .Values.ownNodePolicy "IfPresent") (semverCompare ">=1.32.0-0" .Capabilities.KubeVersion.Version)) }}
---
{{ include "drbd-agent.roles" (dict "root" . "file" "files/agent/own-node.yaml") }}
{{- end }}
{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
---
{{ include "drbd-agent.roles" (dict "root" . "file" "files/agent/startup-taint.yaml") }}
{{- end }}
