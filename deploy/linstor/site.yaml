# For both sites: satellites and a storage pool on every node, registered with the controller on the quorum cluster.
# Apply primary.yaml or dr.yaml first, so that no node registers without its site.
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: host-network
spec:
  # Without it, a satellite obeys anyone who connects, such as a pod or a VM's guest. make-certificates creates the Secrets.
  internalTLS: {secretName: linstor-satellite-internal-tls}
  # The controller and the other clusters' nodes cannot reach this cluster's pod network.
  podTemplate:
    spec:
      hostNetwork: true
      # Without a request, the satellite gets almost no CPU beside busy VMs, and attaching a disk can take minutes.
      containers:
        - name: linstor-satellite
          resources: {requests: {cpu: 250m}}
---
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: storage-pool
spec:
  storagePools:
    - name: vms
      # Edit: an LVM thin pool that exists on every node. To have it created on an empty disk, add
      # source: {hostDevices: [/dev/sdb]}. Test failovers need a pool with snapshots: thin LVM or ZFS.
      lvmThinPool: {volumeGroup: linstor, thinPool: vms}
---
apiVersion: piraeus.io/v1
kind: LinstorCluster
metadata:
  name: linstorcluster
# If you add spec.properties, use the same list on all three clusters. Each operator deletes those that only the others set.
spec:
  # Edit: the address of the Service in controller-service.yaml, with the host that you gave to make-certificates.
  externalController:
    url: https://linstor.example.com:3371
  apiTLS:
    clientSecretName: linstor-client-tls
    csiControllerSecretName: linstor-client-tls
    csiNodeSecretName: linstor-client-tls
  # It can recreate another cluster's PersistentVolume here, which then deletes the volume when it is reclaimed.
  affinityController: {enabled: false}
  # It opens shared file systems outside any VM, where a failover cannot fence them. ReadWriteMany block volumes do not need it.
  nfsServer: {enabled: false}
  # The node agents remove this taint once DRBD is connected, which needs the satellite.
  tolerations:
    - {key: siterecovery.trilio.io/not-ready, operator: Exists}
