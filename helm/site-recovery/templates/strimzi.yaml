{{- if .Values.strimzi.create }}
{{- if eq .Values.strimzi.listener "ingress" }}
{{- fail "strimzi.listener=ingress is not supported: Strimzi requires a host name for each broker, which this chart does not set. Use loadbalancer, nodeport or route" }}
{{- end }}
{{- $name := .Values.strimzi.name }}
{{- /* The values of an earlier release, which --reuse-values passes, lack these keys. */}}
{{- $memory := .Values.strimzi.memory | default "2Gi" }}
{{- $cpu := .Values.strimzi.cpu | default "250m" }}
{{- $version := ternary "v1" "v1beta2" (.Capabilities.APIVersions.Has "kafka.strimzi.io/v1/Kafka") }}
{{- $labels := include "site-recovery.labels" (dict "root" . "component" "kafka") }}
apiVersion: kafka.strimzi.io/{{ $version }}
kind: KafkaNodePool
metadata:
  name: brokers
  labels:
    {{- $labels | nindent 4 }}
    strimzi.io/cluster: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  replicas: {{ .Values.strimzi.replicas }}
  roles: [controller, broker]
  storage:
    type: jbod
    volumes:
      - id: 0
        type: persistent-claim
        size: {{ .Values.strimzi.storage }}
        {{- with .Values.strimzi.storageClass }}
        class: {{ . | quote }}
        {{- end }}
        deleteClaim: false
        kraftMetadata: shared
  resources:
    requests: {cpu: {{ $cpu | quote }}, memory: {{ $memory | quote }}}
    limits: {memory: {{ $memory | quote }}}
  template:
    pod:
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {strimzi.io/cluster: {{ $name | quote }}, strimzi.io/pool-name: brokers}
---
apiVersion: kafka.strimzi.io/{{ $version }}
kind: Kafka
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    strimzi.io/kraft: enabled
    strimzi.io/node-pools: enabled
    # Every deployment depends on this Kafka cluster.
    helm.sh/resource-policy: keep
spec:
  kafka:
    listeners:
      # Node agents and event consumers connect from outside the cluster.
      - name: external
        port: 9094
        type: {{ .Values.strimzi.listener }}
        tls: true
        authentication: {type: scram-sha-512}
        {{- with .Values.strimzi.alternativeNames }}
        configuration: {bootstrap: {alternativeNames: {{ toJson . }}}}
        {{- end }}
    authorization: {type: simple}
    config:
      auto.create.topics.enable: false
      # Otherwise an open connection outlasts the rotation of its password.
      connections.max.reauth.ms: 300000
      default.replication.factor: {{ min 3 (int .Values.strimzi.replicas) }}
      min.insync.replicas: {{ min 2 (int .Values.strimzi.replicas) }}
      offsets.topic.replication.factor: {{ min 3 (int .Values.strimzi.replicas) }}
      transaction.state.log.replication.factor: {{ min 3 (int .Values.strimzi.replicas) }}
      transaction.state.log.min.isr: {{ min 2 (int .Values.strimzi.replicas) }}
  entityOperator:
    userOperator: {}
    template:
      userOperatorContainer:
        env:
          # Otherwise the User Operator deletes the users that the tenant-manager creates.
          - {name: STRIMZI_IGNORED_USERS_PATTERN, value: "^(dr-|site-).*"}
{{- $topics := list "Read" "Write" "Describe" "DescribeConfigs" }}
{{- $users := dict
  .Values.controlPlane.kafkaSecret (dict "name" "control-plane" "acls" (list
    (dict "type" "topic" "name" "dr-" "patternType" "prefix" "operations" $topics)
    (dict "type" "topic" "name" "site-recovery.tenants" "patternType" "literal" "operations" $topics)
    (dict "type" "topic" "name" "site-" "patternType" "prefix" "operations" (list "Read" "Describe"))
    (dict "type" "group" "name" "site-recovery." "patternType" "prefix" "operations" (list "Read" "Describe"))))
  .Values.tenantManager.kafkaSecret (dict "name" "tenant-manager" "acls" (list
    (dict "type" "cluster" "operations" (list "Create" "Alter" "AlterConfigs" "Describe" "DescribeConfigs"))
    (dict "type" "topic" "name" "dr-" "patternType" "prefix" "operations" (list "Create" "Delete" "Describe" "Read"))
    (dict "type" "topic" "name" "site-" "patternType" "prefix" "operations" (list "Create" "Delete" "Describe" "Read"))
    (dict "type" "group" "name" "dr-" "patternType" "prefix" "operations" (list "Delete" "Describe"))
    (dict "type" "group" "name" "site-recovery." "patternType" "prefix" "operations" (list "Delete" "Describe"))))
}}
{{- range $secret, $user := $users }}
---
apiVersion: kafka.strimzi.io/{{ $version }}
kind: KafkaUser
metadata:
  name: {{ $user.name }}
  labels:
    {{- $labels | nindent 4 }}
    strimzi.io/cluster: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  authentication:
    type: scram-sha-512
    password: {valueFrom: {secretKeyRef: {name: {{ $secret }}, key: password}}}
  authorization:
    type: simple
    acls:
      {{- range $user.acls }}
      - resource: {{ omit . "operations" | toJson }}
        operations: {{ .operations | toJson }}
      {{- end }}
{{- end }}
{{- end }}
