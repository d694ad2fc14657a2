# For the quorum cluster: the LINSTOR controller, and satellites without a storage pool for the tie-breakers.
# Ports 7000-7999 must be open between these nodes and both sites. Otherwise VMs freeze when the standby site is lost.
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: site
spec:
  internalTLS: {secretName: linstor-satellite-internal-tls}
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
  # Only holders of a certificate may use the API. ../make-certificates creates the Secrets.
  apiTLS: {apiSecretName: linstor-api-tls, clientSecretName: linstor-client-tls}
  internalTLS: {secretName: linstor-controller-internal-tls}
  # This cluster mounts no volumes.
  csiController: {enabled: false}
  csiNode: {enabled: false}
  highAvailabilityController: {enabled: false}
  nfsServer: {enabled: false}
  # See ../site.yaml.
  affinityController: {enabled: false}
