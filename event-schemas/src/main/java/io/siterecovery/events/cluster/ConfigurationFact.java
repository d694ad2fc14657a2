package io.siterecovery.events.cluster;

/**
 * The existence of an object that VMs may refer to, such as a Secret, a ConfigMap, a network or an
 * instance type. Its contents are not published.
 */
public record ConfigurationFact(ObjectMeta meta) implements ClusterFact {

  /**
   * Network annotation that names the device each attachment consumes on the node, as with SR-IOV.
   */
  public static final String NETWORK_DEVICE = "k8s.v1.cni.cncf.io/resourceName";
}
