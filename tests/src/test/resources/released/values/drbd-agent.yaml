# See README.md or values.schema.json for a description of each value.
global:
  imageRegistry: ""
imagePullSecrets: []

clusterName: ""
siteId: ""

crds:
  install: true
  drbdOperator: false

controlPlaneAccess:
  create: true
  network: false

kafka:
  secret: drbd-agent-kafka
  bootstrapServers: ""
  caSecret: ""

image:
  repository: site-recovery/drbd-agent
  tag: ""
  digest: ""

memory: 128Mi
cpu: 250m
ownNodePolicy: IfPresent
drbdActions: false
hostNetwork: false
seLinuxType: ""

priorityClassName: system-node-critical
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - operator: Exists

networkPolicy:
  enabled: true
