{{- if include "site-recovery.includesBroker" . }}
{{- $broker := required "the broker values are missing: upgrade with --reset-then-reuse-values instead of --reuse-values" .Values.broker }}
{{- $this := dict "root" . "component" "broker" "image" $broker.image }}
{{- if and (eq $broker.serviceType "ClusterIP") (not $broker.address) }}
{{- fail "broker.address is missing: with broker.serviceType=ClusterIP, set it to the HOST:PORT at which the sites reach the Service broker-external" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: broker
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  replicas: 1
  # The old broker serves until the new one is ready, so a wrong image causes no outage.
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- include "site-recovery.selector" $this | nindent 6 }}
  template:
    metadata:
      labels: {{- include "site-recovery.labels" $this | nindent 8 }}
    spec:
      serviceAccountName: siterecovery-broker
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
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
        - name: broker
          image: {{ include "site-recovery.image" $this }}
          securityContext: {{- include "site-recovery.containerSecurity" . | nindent 12 }}
          env:
            - name: NAMESPACE
              value: {{ .Release.Namespace | quote }}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: HOST_IP
              valueFrom:
                fieldRef: {fieldPath: status.hostIP}
            - name: CONTROL_PLANE_SECRET
              value: {{ .Values.controlPlane.kafkaSecret | quote }}
            - name: TENANT_MANAGER_SECRET
              value: {{ .Values.tenantManager.kafkaSecret | quote }}
            {{- with $broker.address }}
            - name: BROKER_ADDRESS
              value: {{ . | quote }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: internal, containerPort: 9093}
            - {name: sites, containerPort: 9094}
          resources:
            requests: {cpu: {{ $broker.cpu }}, memory: {{ $broker.memory }}}
            limits: {memory: {{ $broker.memory }}}
          # The first start may wait 90 seconds for a load balancer.
          startupProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /readyz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /var/lib/broker}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        # A persistent volume would tie the broker to a failed node.
        - name: data
          emptyDir: {sizeLimit: {{ $broker.storage }}}
---
apiVersion: v1
kind: Service
metadata:
  name: broker
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
spec:
  selector: {{- include "site-recovery.selector" $this | nindent 4 }}
  ports:
    - {name: kafka, port: 9093, targetPort: internal}
---
apiVersion: v1
kind: Service
metadata:
  name: broker-external
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-recovery.labels" $this | nindent 4 }}
  {{- with $broker.serviceAnnotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key | quote }}: {{ $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $broker.serviceType }}
  {{- with $broker.allowedCidrs }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{- include "site-recovery.selector" $this | nindent 4 }}
  ports:
    - {name: kafka, port: 9094, targetPort: sites}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-broker
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: siterecovery-broker
  namespace: {{ .Release.Namespace | quote }}
rules:
  # RBAC cannot restrict create to names; the policy below does.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [broker-ca, {{ .Values.controlPlane.kafkaSecret | quote }}, {{ .Values.tenantManager.kafkaSecret | quote }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [broker-connection]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: siterecovery-broker
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: siterecovery-broker}
subjects:
  - {kind: ServiceAccount, name: siterecovery-broker, namespace: {{ .Release.Namespace | quote }}}
---
# Kubernetes fills a Secret of another type with the token of any ServiceAccount in the namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: broker-secrets.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}
  matchConditions:
    - name: by-the-broker
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:siterecovery-broker'
  validations:
    - expression: >-
        object.type == 'Opaque' &&
        object.metadata.name in {{ list "broker-ca" "broker-connection" .Values.controlPlane.kafkaSecret .Values.tenantManager.kafkaSecret | toJson }}
      message: The broker may create only its own Secrets, with the type Opaque.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: broker-secrets.siterecovery.trilio.io
spec:
  policyName: broker-secrets.siterecovery.trilio.io
  validationActions: [Deny]
---
# Without a load balancer, the sites connect to the nodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-broker
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-broker
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: siterecovery-broker}
subjects:
  - {kind: ServiceAccount, name: siterecovery-broker, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
