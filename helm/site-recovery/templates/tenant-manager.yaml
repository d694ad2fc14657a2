{{- $this := dict "root" . "component" "tenant-manager" "image" .Values.tenantManager.image "kafkaSecret" .Values.tenantManager.kafkaSecret }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tenant-manager
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  replicas: 1
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  template:
    metadata:
      labels: {{- include "site-recovery.labels" $this | nindent 8 }}
    spec:
      serviceAccountName: siterecovery-tenant-manager
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      priorityClassName: {{ .Values.priorityClassName }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "site-recovery.podSecurity" . | nindent 8 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations: {{- include "site-recovery.tolerations" . | nindent 8 }}
      containers:
        - name: tenant-manager
          image: {{ include "site-recovery.image" $this }}
          args: [--issue-certificates]
          securityContext: {{- include "site-recovery.containerSecurity" . | nindent 12 }}
          env: {{- include "site-recovery.settings" $this | nindent 12 }}
            - name: SITE_RECOVERY_HTTP_HOST
              value: 0.0.0.0
            - name: SITE_RECOVERY_METRICS_PORT
              value: "8081"
            - name: SITE_RECOVERY_NAMESPACE
              value: {{ .Release.Namespace | quote }}
            - name: SITE_RECOVERY_KAFKA_REPLICATION
              value: {{ include "site-recovery.includesBroker" . | empty | ternary .Values.tenantManager.kafkaReplication 1 | quote }}
            - name: SITE_RECOVERY_FORBIDDEN_CIDRS
              value: {{ join "," .Values.tenantManager.forbiddenCidrs | quote }}
            {{- if .Values.tenantManager.certificateSecret }}
            - name: SITE_RECOVERY_HTTP_CERTIFICATE_FILE
              value: /etc/site-recovery/certificate/tls.crt
            - name: SITE_RECOVERY_HTTP_KEY_FILE
              value: /etc/site-recovery/certificate/tls.key
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: metrics, containerPort: 8081}
          resources:
            requests: {cpu: {{ .Values.tenantManager.cpu }}, memory: {{ .Values.tenantManager.memory }}}
            limits: {memory: {{ .Values.tenantManager.memory }}}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            timeoutSeconds: 5
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- include "site-recovery.kafkaMounts" $this | nindent 12 }}
            {{- if .Values.tenantManager.certificateSecret }}
            - {name: certificate, mountPath: /etc/site-recovery/certificate, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- include "site-recovery.kafkaVolumes" $this | nindent 8 }}
        {{- if .Values.tenantManager.certificateSecret }}
        - name: certificate
          secret: {secretName: {{ .Values.tenantManager.certificateSecret }}}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: tenant-manager
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  selector: {{- include "site-recovery.selector" $this | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http, appProtocol: https}
    - {name: metrics, port: 8081, targetPort: metrics}
