{{- if gt (int .Values.ports.first) (int .Values.ports.last) }}{{ fail "ports.first is above ports.last; swap them" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: drbd-operator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
spec:
  # Neither replication nor a failover needs the controller, so one is enough.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "drbd-operator.selector" . | nindent 6 }}
      app.kubernetes.io/component: controller
  template:
    metadata:
      labels: {{- include "drbd-operator.labels" . | nindent 8 }}
        app.kubernetes.io/component: controller
    spec:
      serviceAccountName: drbd-operator
      enableServiceLinks: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      nodeSelector: {kubernetes.io/os: linux}
      # After a site returns, the agents taint all nodes, and a holder pod may have to be replaced then.
      tolerations:
        - {key: siterecovery.trilio.io/not-ready, operator: Exists}
      securityContext:
        runAsNonRoot: true
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 65532
        runAsGroup: 65532
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: controller
          image: {{ include "drbd-operator.image" . }}
          args: [controller]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - name: HOLDER_IMAGE
              value: {{ (.Values.holder).image | default (include "drbd-operator.image" .) | quote }}
            - name: HOLDER_PULL_SECRETS
              value: {{ (.Values.holder).imagePullSecrets | default list | join "," | quote }}
            - name: HOLDER_PRIORITY_CLASS
              value: {{ (.Values.holder).priorityClassName | default "" | quote }}
            - name: METADATA_SIZE
              value: {{ (.Values.metadata).size | default "1Gi" | quote }}
            - name: METADATA_CLASS
              value: {{ (.Values.metadata).storageClassName | default "" | quote }}
            - name: FIRST_PORT
              value: {{ .Values.ports.first | quote }}
            - name: LAST_PORT
              value: {{ .Values.ports.last | quote }}
          {{- with .Values.metricsPort }}
            - name: METRICS_PORT
              value: {{ . | quote }}
          ports:
            - {name: metrics, containerPort: {{ . }}}
          {{- end }}
          resources:
            requests: {cpu: {{ .Values.cpu }}, memory: {{ .Values.memory }}}
            limits: {memory: {{ .Values.memory }}}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 16Mi}
