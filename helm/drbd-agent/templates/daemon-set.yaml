apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: drbd-agent
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-agent.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "drbd-agent.selector" . | nindent 6 }}
  updateStrategy:
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {{- include "drbd-agent.labels" . | nindent 8 }}
    spec:
      serviceAccountName: drbd-agent
      enableServiceLinks: false
      {{- /* DRBD accepts connect and disconnect only from the network namespace in which it runs. */}}
      {{- if or .Values.hostNetwork .Values.drbdActions }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      terminationGracePeriodSeconds: 15
      priorityClassName: {{ .Values.priorityClassName }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "drbd-agent.podSecurity" . | nindent 8 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: drbd-agent
          image: {{ include "drbd-agent.image" . }}
          securityContext: {{- include "drbd-agent.containerSecurity" . | nindent 12 }}
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            - name: CLUSTER_NAME
              value: {{ required "clusterName is missing: set it to the name that deployments use for this cluster, for example --set clusterName=cluster1" .Values.clusterName | quote }}
            - name: SITE_ID
              value: {{ include "drbd-agent.siteId" . | quote }}
            # Mounted as files, so that the Secret can be rotated without a restart.
            - name: KAFKA_LOGIN_DIR
              value: /etc/site-recovery/login
            {{- if .Values.drbdActions }}
            - name: DRBD_ACTIONS
              value: "on"
            {{- end }}
            {{- if .Values.kafka.bootstrapServers }}
            - name: KAFKA_BOOTSTRAP_SERVERS
              value: {{ .Values.kafka.bootstrapServers | quote }}
            {{- end }}
            {{- if .Values.kafka.caSecret }}
            - name: KAFKA_CA_FILE
              value: /etc/site-recovery/kafka/ca.crt
            {{- end }}
          {{- /* Hundreds of actions at once take 120 MiB, plus their drbdsetup processes. */}}
          {{- $memory := ternary "192Mi" .Values.memory (and (not (not .Values.drbdActions)) (eq .Values.memory "128Mi")) }}
          resources:
            requests: {cpu: {{ .Values.cpu }}, memory: {{ $memory }}}
            limits: {memory: {{ $memory }}}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: login, mountPath: /etc/site-recovery/login, readOnly: true}
            {{- if .Values.kafka.caSecret }}
            - {name: kafka, mountPath: /etc/site-recovery/kafka, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 16Mi}
        - name: login
          secret: {secretName: {{ .Values.kafka.secret }}}
        {{- if .Values.kafka.caSecret }}
        - name: kafka
          secret: {secretName: {{ .Values.kafka.caSecret }}}
        {{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: drbd-agent
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-agent.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "drbd-agent.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress: []
  egress:
    # DNS. On OpenShift the DNS pods listen on 5353.
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: UDP, port: 5353}]
    - to:
        - namespaceSelector: {}
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16]}
        - ipBlock: {cidr: "::/0", except: ["fe80::/10", "fd00:ec2::/32"]}
      # All TCP ports. Some network plugins would open only the first port of a range.
      ports: [{protocol: TCP}]
{{- if .Capabilities.APIVersions.Has "cilium.io/v2/CiliumNetworkPolicy" }}
---
# Cilium does not apply CIDR rules to pods or nodes, and API servers often run on nodes.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: drbd-agent
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-agent.labels" . | nindent 4 }}
spec:
  endpointSelector:
    matchLabels: {{- include "drbd-agent.selector" . | nindent 6 }}
  egress:
    - toEntities: [cluster, kube-apiserver]
{{- end }}
{{- end }}
