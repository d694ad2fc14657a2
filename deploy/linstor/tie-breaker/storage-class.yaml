# For both sites: one replica at each site. LINSTOR adds a tie-breaker where Aux/site has a third value, and turns quorum on.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: linstor-geo
  annotations:
    # A clone from a snapshot is restored on the same node every time, possibly at the other site.
    cdi.kubevirt.io/clone-strategy: copy
provisioner: linstor.csi.linbit.com
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
parameters:
  linstor.csi.linbit.com/storagePool: vms
  linstor.csi.linbit.com/placementCount: "2"
  # Without "Aux/", Piraeus looks for Aux/topology/site. No node has that, so LINSTOR would accept any two nodes.
  linstor.csi.linbit.com/replicasOnDifferent: Aux/site
  # Lets a VM start on any node of either site.
  linstor.csi.linbit.com/allowRemoteVolumeAccess: "true"
  # Otherwise LINSTOR deletes replicas beyond placementCount every hour, and may choose the standby site's only one.
  property.linstor.csi.linbit.com/BalanceResourcesEnabled: "false"
  # Otherwise a replica that is added to a disk from a snapshot can miss data, and still be UpToDate.
  property.linstor.csi.linbit.com/DrbdOptions/ForceInitialSync: "true"
  # DRBD's defaults suit a LAN. They slow the resync or verify of a busy disk to 250 KiB/s, and drop a link after 0.5 s.
  # Edit: the rates are in KiB/s and apply to each disk, so keep the minimum well below your link's bandwidth.
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-min-rate: "20480"
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-max-rate: "102400"
  # Sectors of a resync that may be in flight: 1 MiB. The default of 50 KiB is too little for a long round trip.
  property.linstor.csi.linbit.com/DrbdOptions/PeerDevice/c-fill-target: "2048"
  # Tenths of a second. Do not raise it: estimates of data loss assume that DRBD notices a dead link within 25 s.
  property.linstor.csi.linbit.com/DrbdOptions/Net/ping-timeout: "30"
