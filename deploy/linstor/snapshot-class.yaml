# For both sites, once they have the CSI snapshot controller and its CRDs. Without this class, a snapshot of a VM
# reports success and saves no disk. LINSTOR keeps each snapshot on all replicas, so its data is at both sites.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: linstor-csi-snapshot-class
driver: linstor.csi.linbit.com
deletionPolicy: Delete
