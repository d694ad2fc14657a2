{{ include "site-recovery.roles" (dict "root" . "file" "files/roles/rbac-quorum.yaml") }}
{{- if .Values.controlPlane.dns }}
---
{{ include "site-recovery.roles" (dict "root" . "file" "files/roles/rbac-dns.yaml") }}
{{- end }}
---
{{ include "site-recovery.roles" (dict "root" . "file" "files/roles/rbac-tenant-manager.yaml") }}
---
{{ include "site-recovery.roles" (dict "root" . "file" "files/roles/rbac-people.yaml") }}
---
{{ .Files.Get "files/roles/policy-orders.yaml" }}
---
{{ .Files.Get "files/roles/policy-zones.yaml" }}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" }}
---
{{ .Files.Get "files/roles/policy-orders-of-all.yaml" }}
{{- end }}
---
{{/* Everything except the example binding at the end of the file. */}}
{{- $dedicated := splitList "\n---\n" (.Files.Get "files/roles/rbac-dedicated.yaml") }}
{{ initial $dedicated | join "\n---\n" }}
