{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
# OpenShift's built-in SCCs allow the agent's SELinux type only for privileged pods, and the agent is not privileged.
apiVersion: security.openshift.io/v1
kind: SecurityContextConstraints
metadata:
  name: siterecovery-drbd-agent
  labels: {{- include "drbd-agent.labels" . | nindent 4 }}
users: ["system:serviceaccount:{{ .Release.Namespace }}:drbd-agent"]
seLinuxContext: {type: RunAsAny}
runAsUser: {type: {{ if .Values.drbdActions }}RunAsAny{{ else }}MustRunAsNonRoot{{ end }}}
fsGroup: {type: RunAsAny}
supplementalGroups: {type: RunAsAny}
seccompProfiles: [runtime/default]
requiredDropCapabilities: [ALL]
allowedCapabilities: [{{ if .Values.drbdActions }}NET_ADMIN, SYS_ADMIN{{ end }}]
defaultAddCapabilities: []
allowPrivilegedContainer: false
allowPrivilegeEscalation: {{ not (not .Values.drbdActions) }}
readOnlyRootFilesystem: true
allowHostNetwork: {{ or .Values.hostNetwork .Values.drbdActions }}
allowHostPorts: false
allowHostPID: false
allowHostIPC: false
allowHostDirVolumePlugin: false
volumes: [emptyDir, projected, secret]
priority: 0
{{- end }}
