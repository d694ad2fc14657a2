# The objects of a replica on a Filesystem PVC, as the release of format 9 left them.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: drbd-35971be6e9bb-7000
  labels: {drbd.io/resource: RESOURCE}
  annotations:
    drbd.io/resource: RESOURCE
    drbd.io/volume: shop/db
    drbd.io/volume-uid: uid-1
    drbd.io/node: node-1
    drbd.io/port: "7000"
    drbd.io/backing-pvc: db
    drbd.io/backing-pv: pv-data
    drbd.io/metadata-pv: pv-metadata
    drbd.io/holder-uid: holder-1
    drbd.io/obstacle: ""
spec:
  storageClassName: drbd-frontend
  volumeMode: Block
  local: {path: /dev/drbd7000}
  claimRef: {namespace: shop, name: db-drbd, uid: frontend-1}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: db-drbd
  uid: frontend-1
  labels: {drbd.io/resource: RESOURCE}
  annotations: {drbd.io/volume-uid: uid-1}
spec: {storageClassName: drbd-frontend, volumeMode: Block, volumeName: drbd-35971be6e9bb-7000}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: RESOURCE-metadata
  labels: {drbd.io/resource: RESOURCE}
  annotations: {drbd.io/volume-uid: uid-1}
spec: {volumeMode: Filesystem, volumeName: pv-metadata, resources: {requests: {storage: "538968064"}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: RESOURCE-holder
  uid: holder-1
  labels: {drbd.io/resource: RESOURCE, drbd.io/vm: db, sidecar.istio.io/inject: "false"}
  annotations: {drbd.io/volume-uid: uid-1, linkerd.io/inject: disabled}
spec:
  nodeName: node-1
  tolerations: [{operator: Exists}]
  containers: [{name: holder, image: "site-recovery/drbd-operator:earlier", command: [sleep, infinity]}]
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: db}}
    - {name: metadata, persistentVolumeClaim: {claimName: RESOURCE-metadata}}
    - {name: peer, secret: {secretName: db-drbd-peer, optional: true}}
status: {phase: Running}
