{{- if .Values.crds.install }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
---
# "helm uninstall" keeps this CRD, because deleting it would delete all of its objects.
{{ regexReplaceAll "(?m)^metadata:$" ($.Files.Get $path) "metadata:\n  annotations:\n    helm.sh/resource-policy: keep" }}
{{- end }}
{{- end }}
