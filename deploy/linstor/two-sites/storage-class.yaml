# For both sites: one replica at each site, without DRBD quorum.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: linstor-geo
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
  # Otherwise LINSTOR turns quorum on whenever a VM runs on a node without a replica. Needs LINSTOR 1.31.1 or later.
  # Piraeus' HA controller ignores disks without quorum, so it does not restart the VMs of a lost node.
  property.linstor.csi.linbit.com/DrbdOptions/Resource/quorum: "off"
