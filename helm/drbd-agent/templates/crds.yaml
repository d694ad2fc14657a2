{{- if .Values.crds.install }}
{{- /*
DRBDVolume has the short name "dv", as CDI's DataVolume has, and only the DRBD Operator uses it. So a
cluster with LINSTOR gets that CRD only on request, or if it has it already. Both lookups and
capabilities are read, because GitOps tools and "helm template" provide only one of them.
*/}}
{{- $hasLinstor := .Capabilities.APIVersions.Has "piraeus.io/v1" }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- $hasLinstor = or $hasLinstor (eq .provisioner "linstor.csi.linbit.com") }}
{{- end }}
{{- $hasVolumes := or (.Capabilities.APIVersions.Has "drbd.io/v1alpha1/DRBDVolume") (lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "drbdvolumes.drbd.io") }}
{{- $needsVolumes := or .Values.crds.drbdOperator $hasVolumes (not $hasLinstor) }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
{{- if or $needsVolumes (ne (base $path) "drbd-volume-crd.yaml") }}
---
# "helm uninstall" keeps this CRD, because deleting it would delete all of its objects.
{{ regexReplaceAll "(?m)^metadata:$" ($.Files.Get $path) "metadata:\n  annotations:\n    helm.sh/resource-policy: keep" }}
{{- end }}
{{- end }}
{{- end }}
