# values.schema.json describes each value; README.md has them as a table.
global:
  imageRegistry: ""
imagePullSecrets: []

clusterName: ""
siteId: ""

crds:
  install: true

controlPlaneAccess:
  create: true

kafka:
  secret: drbd-agent-kafka
  bootstrapServers: ""
  caSecret: ""

image:
  repository: site-recovery/drbd-agent
  tag: ""
  digest: ""

memory: 128Mi
cpu: 20m
ownNodePolicy: IfPresent
hostNetwork: false
seLinuxType: ""

priorityClassName: system-node-critical
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - operator: Exists

networkPolicy:
  enabled: true
