{{- $this := dict "root" . "component" "control-plane" "image" .Values.controlPlane.image "kafkaSecret" .Values.controlPlane.kafkaSecret }}
{{- $memory := .Values.controlPlane.memory }}
{{- $mebibytes := mul (regexFind "[0-9]+" $memory | atoi) (ternary 1024 1 (hasSuffix "Gi" $memory)) }}
{{- if and .Values.controlPlane.manyDeployments (lt $mebibytes 3584) }}
{{- $memory = "3584Mi" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: control-plane
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  replicas: {{ .Values.controlPlane.replicas }}
  # A new instance takes over deployments before an old one stops.
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "site-recovery.labels" $this | nindent 8 }}
        app: {{ .Values.controlPlane.appLabel | default "failover-controller" }}
    spec:
      serviceAccountName: siterecovery-control-plane
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      priorityClassName: {{ .Values.priorityClassName }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "site-recovery.podSecurity" . | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "site-recovery.selector" $this | nindent 14 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations: {{- include "site-recovery.tolerations" . | nindent 8 }}
      containers:
        - name: control-plane
          image: {{ include "site-recovery.image" $this }}
          securityContext: {{- include "site-recovery.containerSecurity" . | nindent 12 }}
          env: {{- include "site-recovery.settings" $this | nindent 12 }}
            - name: SITE_RECOVERY_FORBIDDEN_CIDRS
              value: {{ join "," .Values.tenantManager.forbiddenCidrs | quote }}
          ports:
            - {name: http, containerPort: 8080}
          # The JVM's heap is a fixed share of this limit.
          resources:
            requests: {cpu: {{ .Values.controlPlane.cpu }}, memory: {{ $memory }}}
            limits: {memory: {{ $memory }}}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz/instance, port: http}
            timeoutSeconds: 5
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- include "site-recovery.kafkaMounts" $this | nindent 12 }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- include "site-recovery.kafkaVolumes" $this | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: control-plane
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  selector: {{- include "site-recovery.selector" $this | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http}
{{- if gt (int .Values.controlPlane.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: control-plane
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
{{- end }}
