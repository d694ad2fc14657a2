# The onboarding API and the console need a token, which an administrator with a client certificate lacks. No pod uses
# this account. Anyone who may create its token can already act as the control plane.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-admin
  namespace: {{ .Release.Namespace | quote }}
automountServiceAccountToken: false
{{- range $role := list "platform-admin" "tenant-admin" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-admin-account-{{ $role }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: siterecovery-{{ $role }}}
subjects:
  - {kind: ServiceAccount, name: siterecovery-admin, namespace: {{ $.Release.Namespace | quote }}}
{{- end }}
