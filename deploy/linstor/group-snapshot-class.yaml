# For both sites, if VMs with a consistency group are to get scheduled snapshots. It needs Piraeus 2.11, and the snapshot
# controller 8.6 with its feature gate CSIVolumeGroupSnapshot. See docs/guides/consistency-groups.md.
apiVersion: groupsnapshot.storage.k8s.io/v1
kind: VolumeGroupSnapshotClass
metadata:
  name: linstor-csi-group-snapshot-class
driver: linstor.csi.linbit.com
deletionPolicy: Delete
