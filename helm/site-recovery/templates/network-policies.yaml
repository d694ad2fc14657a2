{{- if .Values.networkPolicy.enabled }}
{{- $components := list "control-plane" "tenant-manager" }}
{{- if include "site-recovery.includesBroker" . }}{{ $components = append $components "broker" }}{{ end }}
{{- range $component := $components }}
{{- $this := dict "root" $ "component" $component }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $component }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    {{- if ne $component "control-plane" }}
    - ports: [{protocol: TCP, port: 8080}]
    {{- end }}
    {{- if eq $component "broker" }}
    - ports: [{protocol: TCP, port: 9093}, {protocol: TCP, port: 9094}]
    {{- else }}
    # Metrics name all tenants, and need no login. A kubelet can always reach its own pods.
    - ports: [{protocol: TCP, port: {{ eq $component "tenant-manager" | ternary 8081 8080 }}}]
      from:
        - namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: {{ concat (list $.Release.Namespace "monitoring" "openshift-user-workload-monitoring") ($.Values.networkPolicy.metricsNamespaces | default list) | toJson }}
    {{- end }}
  egress:
    # DNS. On OpenShift the DNS pods listen on 5353.
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: UDP, port: 5353}]
    # API servers and brokers can have any address and port, except the cloud metadata addresses.
    - to:
        - namespaceSelector: {}
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16]}
        - ipBlock: {cidr: "::/0", except: ["fe80::/10", "fd00:ec2::/32"]}
      # All TCP ports. Some network plugins would open only the first port of a range.
      ports: [{protocol: TCP}]
{{- if $.Capabilities.APIVersions.Has "cilium.io/v2/CiliumNetworkPolicy" }}
---
# Cilium does not apply CIDR rules to pods or nodes, and API servers often run on nodes.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: {{ $component }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  endpointSelector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  egress:
    - toEntities: [cluster, kube-apiserver]
{{- end }}
{{- end }}
{{- end }}
