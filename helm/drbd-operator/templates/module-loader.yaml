{{- $loader := include "drbd-operator.moduleLoader" . | fromYaml }}
{{- if $loader.image }}
{{- $module := .Values.drbdModule }}
# Not a part of the node pods, which must also start where DRBD is loaded in another way and this image cannot be pulled.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: drbd-module-loader
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
  annotations:
    siterecovery.trilio.io/os: {{ $loader.os }}
spec:
  selector:
    matchLabels: {{- include "drbd-operator.selector" . | nindent 6 }}
      app.kubernetes.io/component: module-loader
  updateStrategy:
    # A new pod leaves a loaded module alone.
    rollingUpdate: {maxUnavailable: 100%}
  template:
    metadata:
      labels: {{- include "drbd-operator.labels" . | nindent 8 }}
        app.kubernetes.io/component: module-loader
    spec:
      serviceAccountName: drbd-operator-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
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
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            # KubeVirt labels the nodes that can run VMs. The value is false while a node starts.
            nodeSelectorTerms:
              - matchExpressions: [{key: kubevirt.io/schedulable, operator: Exists}]
      # The kubelet runs these again after each reboot.
      initContainers:
        {{- with $module.driverToolkit }}
        - name: kernel-headers
          image: {{ . | quote }}
          command: [cp, -a, /usr/src/kernels, /headers/]
          securityContext: {privileged: true}
          volumeMounts:
            - {name: headers, mountPath: /headers}
        {{- end }}
        - name: drbd-module-loader
          image: {{ $loader.image | quote }}
          command:
            - sh
            - -c
            - |
              if [ -e /sys/module/drbd ]; then
                echo "DRBD is already loaded, and stays until the node reboots"
              elif [ -e "/lib/modules/`uname -r`/build/Makefile" ]; then
                exec /entry.sh
              else
                echo "DRBD cannot be built, because the headers of kernel `uname -r` are missing. {{ if $module.driverToolkit }}Set drbdModule.driverToolkit to the image of this node's OpenShift release{{ else }}Install linux-headers or kernel-devel of that version on this node{{ end }}"
                exit 1
              fi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {privileged: true, readOnlyRootFilesystem: true}
          env:
            - {name: LB_SELINUX_AS, value: modules_object_t}
            {{- if $module.signingKeySecret }}
            - {name: LB_SIGN, value: /signing-key}
            {{- end }}
          volumeMounts:
            - {name: modules, mountPath: /lib/modules, readOnly: true}
            - {name: headers, mountPath: /usr/src, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if $module.signingKeySecret }}
            - {name: signing-key, mountPath: /signing-key, readOnly: true}
            {{- end }}
      containers:
        - name: wait
          image: {{ $loader.image | quote }}
          command: [sleep, infinity]
          securityContext:
            runAsUser: 65532
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 1m, memory: 8Mi}
      volumes:
        - name: modules
          hostPath: {path: /lib/modules, type: Directory}
        - name: headers
          {{- if $module.driverToolkit }}
          emptyDir: {}
          {{- else }}
          hostPath: {path: /usr/src, type: DirectoryOrCreate}
          {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with $module.signingKeySecret }}
        - name: signing-key
          secret: {secretName: {{ . | quote }}}
        {{- end }}
{{- end }}
