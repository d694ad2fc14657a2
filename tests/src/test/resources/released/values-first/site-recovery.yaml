# values.schema.json describes each value; README.md has them as a table.
global:
  imageRegistry: ""
imagePullSecrets: []

crds:
  install: true

kafka:
  bootstrapServers: ""
  securityProtocol: SASL_SSL
  caSecret: ""

strimzi:
  create: false
  name: kafka
  replicas: 3
  storage: 20Gi
  listener: loadbalancer

controlPlane:
  replicas: 2
  memory: 1792Mi
  cpu: 500m
  kafkaSecret: control-plane-kafka
  image:
    repository: site-recovery/control-plane
    tag: ""
    digest: ""

tenantManager:
  memory: 320Mi
  cpu: 100m
  kafkaSecret: tenant-manager-kafka
  certificateSecret: ""
  forbiddenCidrs: []
  kafkaReplication: 3
  image:
    repository: site-recovery/tenant-manager
    tag: ""
    digest: ""

priorityClassName: system-cluster-critical
nodeSelector: {}
tolerations: []

networkPolicy:
  enabled: true

monitoring:
  objects: IfPresent
  labels: {}
