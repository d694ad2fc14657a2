{{- $served := .Capabilities.APIVersions }}
{{- if and ($served.Has "siterecovery.trilio.io/v1alpha1/ProtectionGroup") (not ($served.Has "drbd.io/v1alpha1/DRBDVolume")) }}
{{- fail "the CRD of DRBDVolumes is missing, because the chart drbd-agent leaves it out on a cluster with LINSTOR. Upgrade that chart with --reset-then-reuse-values --set crds.drbdOperator=true" }}
{{- end }}
# The class of the frontend PVCs. The operator creates their volumes itself.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: drbd-frontend
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
provisioner: kubernetes.io/no-provisioner
reclaimPolicy: Retain
volumeBindingMode: Immediate
