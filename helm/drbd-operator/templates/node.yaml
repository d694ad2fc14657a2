{{- if gt (int .Values.syncRate.min) (int .Values.syncRate.max) }}{{ fail "syncRate.min is above syncRate.max; lower it" }}{{ end }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: drbd-operator-node
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "drbd-operator.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  updateStrategy:
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {{- include "drbd-operator.labels" . | nindent 8 }}
        app.kubernetes.io/component: node
    spec:
      serviceAccountName: drbd-operator-node
      enableServiceLinks: false
      # DRBD connects from the network namespace in which it was configured, which must outlive this pod.
      hostNetwork: true
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {runAsUser: 0, runAsGroup: 0}
      containers:
        - name: node
          image: {{ include "drbd-operator.image" . }}
          args: [node]
          securityContext:
            privileged: true
            readOnlyRootFilesystem: true
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            - name: NODE_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.hostIP}
            - name: REPLICATION_INTERFACE
              value: {{ .Values.replicationInterface | quote }}
            - name: KUBELET_DIR
              value: {{ .Values.kubeletDir | quote }}
            - name: MIN_SYNC_RATE
              value: {{ .Values.syncRate.min | quote }}
            - name: MAX_SYNC_RATE
              value: {{ .Values.syncRate.max | quote }}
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
            # drbdmeta's lock files and notes. Recent versions of drbd-utils keep their locks in /run/drbd.
            - {name: lock, mountPath: /run/lock}
            - {name: lock, mountPath: /run/drbd}
            - {name: notes, mountPath: /var/lib/drbd}
            - {name: dev, mountPath: /dev}
            # At the same path as on the host, because the kubelet's links are absolute.
            - {name: kubelet, mountPath: {{ .Values.kubeletDir | quote }}, mountPropagation: HostToContainer}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 16Mi}
        - name: lock
          emptyDir: {sizeLimit: 16Mi}
        - name: notes
          emptyDir: {sizeLimit: 16Mi}
        - name: dev
          hostPath: {path: /dev, type: Directory}
        - name: kubelet
          hostPath: {path: {{ .Values.kubeletDir | quote }}, type: Directory}
