# For both sites, if VMs with a consistency group are to get scheduled snapshots. It needs the CRDs of group snapshots,
# and the feature gate CSIVolumeGroupSnapshot in the snapshot controller and in linstor-csi's csi-snapshotter.
# Edit: use the version that `kubectl api-resources --api-group groupsnapshot.storage.k8s.io` shows.
apiVersion: groupsnapshot.storage.k8s.io/v1beta2
kind: VolumeGroupSnapshotClass
metadata:
  name: linstor-csi-group-snapshot-class
driver: linstor.csi.linbit.com
deletionPolicy: Delete
