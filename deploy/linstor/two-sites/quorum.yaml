# For the quorum cluster: the LINSTOR controller only. Its nodes need no DRBD.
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
  # Piraeus has no switch for satellites, and spec.nodeSelector would also apply to the controller.
  patches:
    - target: {kind: LinstorSatellite}
      patch: |
        apiVersion: piraeus.io/v1
        kind: LinstorSatellite
        metadata:
          name: any
        $patch: delete
