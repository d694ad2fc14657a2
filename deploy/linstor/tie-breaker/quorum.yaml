# For the quorum cluster: the LINSTOR controller, and satellites without a storage pool for the tie-breakers.
# Ports 7000-7999 must be open between these nodes and both sites. Otherwise VMs freeze when the standby site is lost.
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: site
spec:
  podTemplate:
    spec:
      hostNetwork: true
  properties:
    - {name: Aux/site, value: quorum}
---
apiVersion: piraeus.io/v1
kind: LinstorCluster
metadata:
  name: linstorcluster
spec:
  # This cluster mounts no volumes.
  csiController: {enabled: false}
  csiNode: {enabled: false}
  highAvailabilityController: {enabled: false}
  nfsServer: {enabled: false}
  # See ../site.yaml.
  affinityController: {enabled: false}
