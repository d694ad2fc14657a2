package io.siterecovery.sandbox.quickstart;

/** The manifests from the product documentation that protect VMs with the DRBD Operator. */
public final class ProtectionManifests {

  /**
   * @param namespace of the deployment, on the quorum cluster
   */
  public static String policy(String namespace) {
    return """
    apiVersion: siterecovery.trilio.io/v1
    kind: DRBDReplicationPolicy
    metadata:
      name: cross-cluster-policy
      namespace: %s
    spec:
      drbdProtocol: C
      storageClassMappings:
        - primaryStorageClass: ocs-storagecluster-ceph-rbd
          drStorageClass: ocs-storagecluster-ceph-rbd
      primaryCluster:
        name: cluster1
        replicationEndpoint: "10.0.0.1:7000"
      drCluster:
        name: cluster2
        replicationEndpoint: "10.0.0.2:7000"
    """
        .formatted(namespace);
  }

  /**
   * @param namespace of the deployment, on the quorum cluster
   */
  public static String request(String namespace, String vm, String vmNamespace) {
    return """
    apiVersion: siterecovery.trilio.io/v1alpha1
    kind: ProtectionRequest
    metadata:
      name: protect-%s
      namespace: %s
    spec:
      vmName: %s
      vmNamespace: %s
      sourceCluster: cluster1
    """
        .formatted(vm, namespace, vm, vmNamespace);
  }

  private ProtectionManifests() {}
}
