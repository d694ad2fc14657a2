# For both sites: one replica at each site. LINSTOR adds a tie-breaker where Aux/site has a third value, and turns quorum on.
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
