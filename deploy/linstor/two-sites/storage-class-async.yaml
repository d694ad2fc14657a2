# For both sites: storage-class.yaml with asynchronous replication. Its comments explain the other parameters.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: linstor-geo-async
  annotations:
    cdi.kubevirt.io/clone-strategy: copy
provisioner: linstor.csi.linbit.com
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
parameters:
  linstor.csi.linbit.com/storagePool: vms
  linstor.csi.linbit.com/placementCount: "2"
  linstor.csi.linbit.com/replicasOnDifferent: Aux/site
  linstor.csi.linbit.com/allowRemoteVolumeAccess: "true"
  property.linstor.csi.linbit.com/DrbdOptions/Resource/quorum: "off"
  property.linstor.csi.linbit.com/BalanceResourcesEnabled: "false"
  property.linstor.csi.linbit.com/DrbdOptions/ForceInitialSync: "true"
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-min-rate: "20480"
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-max-rate: "102400"
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-fill-target: "2048"
  property.linstor.csi.linbit.com/DrbdOptions/Net/ping-timeout: "30"
  # A write completes before the other site has it. DRBD then allows no second Primary, so VMs cannot live migrate.
  property.linstor.csi.linbit.com/DrbdOptions/Net/protocol: A
