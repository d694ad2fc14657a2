# See README.md or values.schema.json for a description of each value.
global:
  imageRegistry: ""
imagePullSecrets: []

crds:
  install: true

kafka:
  bootstrapServers: ""
  securityProtocol: SASL_SSL
  saslMechanism: SCRAM-SHA-512
  caSecret: ""

broker:
  address: ""
  serviceType: LoadBalancer
  serviceAnnotations: {}
  allowedCidrs: []
  memory: 1Gi
  cpu: 250m
  storage: 10Gi
  image:
    repository: site-recovery/broker
    tag: ""
    digest: ""

strimzi:
  create: false
  name: kafka
  replicas: 3
  storage: 20Gi
  storageClass: ""
  memory: 2Gi
  cpu: 250m
  listener: loadbalancer
  alternativeNames: []

controlPlane:
  replicas: 2
  memory: 1792Mi
  cpu: 500m
  manyDeployments: false
  dns: false
  appLabel: failover-controller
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
nodeSelector:
  kubernetes.io/os: linux
tolerations: []

networkPolicy:
  enabled: true
  metricsNamespaces: []

monitoring:
  objects: IfPresent
  labels: {}
  consoleUrl: ""
  docsUrl: ""
  testAlert: false
