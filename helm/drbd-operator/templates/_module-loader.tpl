{{/* The suffix of Piraeus' loader image for a node's osImage; empty if there is none. */}}
{{- define "drbd-operator.loaderOs" -}}
{{- $images := dict
  "^Ubuntu 22\\.04" "jammy" "^Ubuntu 24\\.04" "noble" "^Ubuntu 26\\.04" "resolute"
  "^Debian GNU/Linux 11" "bullseye" "^Debian GNU/Linux 12" "bookworm" "^Debian GNU/Linux 13" "trixie"
  "CoreOS (41[3-9]|9)\\." "almalinux9" "CoreOS 10\\." "almalinux10" }}
{{- range list 8 9 10 }}
{{- $_ := set $images (printf "^(Red Hat Enterprise Linux|AlmaLinux|Rocky Linux|Oracle Linux Server|CentOS Stream) %d\\b" .) (printf "almalinux%d" .) }}
{{- end }}
{{- range $pattern, $os := $images }}{{ if regexMatch $pattern $ }}{{ $os }}{{ end }}{{ end }}
{{- end }}

{{/* As YAML: the image that loads DRBD with its os, or why the chart leaves the module to the user. */}}
{{- define "drbd-operator.moduleLoader" -}}
{{- $module := .Values.drbdModule | default (dict "os" "none") }}
{{- $os := $module.os }}
{{- $why := "drbdModule.os is none" }}
{{- if not $os }}
  {{- $installed := lookup "apps/v1" "DaemonSet" .Release.Namespace "drbd-module-loader" | dig "metadata" "annotations" "siterecovery.trilio.io/os" "" }}
  {{- $systems := list }}
  {{- $choices := list }}
  {{- range (lookup "v1" "Node" "" "").items }}
    {{- $labels := .metadata.labels | default dict }}
    {{- $selected := hasKey $labels "kubevirt.io/schedulable" }}
    {{- range $key, $value := $.Values.nodeSelector }}{{ $selected = and $selected (eq (get $labels $key) $value) }}{{ end }}
    {{- if $selected }}
      {{- $system := dig "status" "nodeInfo" "osImage" "" . }}
      {{- $systems = append $systems $system | uniq }}
      {{- $choices = append $choices (include "drbd-operator.loaderOs" $system) | uniq }}
    {{- end }}
  {{- end }}
  {{- $kmm := false }}
  {{- if .Capabilities.APIVersions.Has "kmm.sigs.x-k8s.io/v1beta1" }}
    {{- range (lookup "kmm.sigs.x-k8s.io/v1beta1" "Module" "" "").items }}
      {{- $kmm = or $kmm (dig "spec" "moduleLoader" "container" "modprobe" dict . | toJson | contains "drbd") }}
    {{- end }}
  {{- end }}
  {{- $found := ternary (first $choices) "" (eq (len $choices) 1) }}
  {{- if $installed }}
    {{- /* The nodes depend on the loader at their next reboot, so it stays while they change their OS. */}}
    {{- $os = $found | default $installed }}
  {{- else if and .Release.IsUpgrade (not $module.driverToolkit) }}
    {{- $why = "this release did not load it before" }}
  {{- else if or $kmm (.Capabilities.APIVersions.Has "piraeus.io/v1") }}
    {{- $why = printf "%s loads it on this cluster" (ternary "Kernel Module Management" "Piraeus" $kmm) }}
  {{- else if not $systems }}
    {{- $why = "Helm found no node that KubeVirt runs on" }}
  {{- else if not $found }}
    {{- $why = printf "no single loader image fits the nodes that run VMs (%s)" (join ", " $systems) }}
  {{- else if and (contains "CoreOS" (first $systems)) (not $module.driverToolkit) }}
    {{- $why = "OpenShift's nodes have no kernel headers, and drbdModule.driverToolkit is not set" }}
  {{- else }}
    {{- $os = $found }}
  {{- end }}
{{- end }}
{{- if and $os (ne $os "none") }}
{{- dict "os" $os "image" (printf "%s/drbd9-%s:v%s" (trimSuffix "/" $module.registry) $os $module.version) | toYaml }}
{{- else }}
{{- dict "why" $why | toYaml }}
{{- end }}
{{- end }}
