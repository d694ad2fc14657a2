# Optional, for a site: one replica, so Site Recovery cannot protect these disks. Use it for the temporary volumes of Velero's
# data mover, and for disks that you need while the other site is lost.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: linstor-single
  annotations:
    cdi.kubevirt.io/clone-strategy: copy
provisioner: linstor.csi.linbit.com
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
parameters:
  linstor.csi.linbit.com/storagePool: vms
  linstor.csi.linbit.com/placementCount: "1"
  # Otherwise a volume from a snapshot needs a second replica, on the node of its pod.
  linstor.csi.linbit.com/allowRemoteVolumeAccess: "true"
  # These two keep a replica that you add later safe. two-sites/storage-class.yaml explains them.
  property.linstor.csi.linbit.com/BalanceResourcesEnabled: "false"
  property.linstor.csi.linbit.com/DrbdOptions/ForceInitialSync: "true"
