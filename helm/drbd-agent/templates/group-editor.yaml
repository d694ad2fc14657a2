{{- if .Values.controlPlaneAccess.create }}
# The console edits a site's groups with the user's own token for that site. An administrator with a client certificate
# has none, and creates one for this account. No pod uses it.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-group-editor
  namespace: {{ .Release.Namespace | quote }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-group-editor
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups]
    verbs: [get, list, watch, create, patch, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-group-editor
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: siterecovery-group-editor}
subjects:
  - {kind: ServiceAccount, name: siterecovery-group-editor, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
