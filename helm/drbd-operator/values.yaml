# See README.md or values.schema.json for a description of each value.
global:
  imageRegistry: ""
imagePullSecrets: []

image:
  repository: site-recovery/drbd-operator
  tag: ""
  digest: ""

drbdModule:
  os: ""
  version: 9.3.5
  registry: quay.io/piraeusdatastore
  driverToolkit: ""
  signingKeySecret: ""

kubeletDir: /var/lib/kubelet
replicationInterface: ""
ports:
  first: 7000
  last: 7999
syncRate:
  min: 20
  max: 100
holder:
  image: ""
  imagePullSecrets: []
  priorityClassName: drbd-holder
metadata:
  size: 1Gi
  storageClassName: ""

metricsPort: 0
ownObjectsPolicy: true
snapshotPolicies: true
memory: 256Mi
cpu: 200m

priorityClassName: system-node-critical
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - operator: Exists
