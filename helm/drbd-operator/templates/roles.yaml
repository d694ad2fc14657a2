{{ include "drbd-operator.roles" (dict "root" . "file" "files/operator/rbac-controller.yaml") }}
---
{{ include "drbd-operator.roles" (dict "root" . "file" "files/operator/rbac-node.yaml") }}
{{- if and .Values.ownObjectsPolicy (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
---
{{ include "drbd-operator.roles" (dict "root" . "file" "files/operator/own-objects.yaml") }}
{{- end }}
{{- if and .Values.snapshotPolicies (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
---
{{ include "drbd-operator.roles" (dict "root" . "file" "files/operator/snapshots.yaml") }}
{{- end }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: drbd-operator-node-privileged
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:openshift:scc:privileged
subjects:
  - kind: ServiceAccount
    name: drbd-operator-node
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
