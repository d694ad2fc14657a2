package io.siterecovery.events;

/**
 * Names of the Kafka topics. The topics of a deployment ({@link TenantTopic}) share a prefix made
 * of its name.
 */
public final class Topics {

  /** Its partitions assign deployments to instances of the control plane; it has no records. */
  public static final String TENANTS = "site-recovery.tenants";

  /** Consumer group of the instances that run all deployments without instances of their own. */
  public static final String POOLED_INSTANCES = "site-recovery.control-plane";

  /**
   * Prefix of the action topics. Every installation lets the control plane write {@code dr-}, and
   * no deployment's name can begin with an underscore.
   */
  public static final String SITE_ACTIONS = "dr-_actions.";

  public static String clusters(String deployment) {
    return TenantTopic.CLUSTERS.of(deployment);
  }

  public static String drbd(String deployment) {
    return TenantTopic.DRBD.of(deployment);
  }

  public static String operations(String deployment) {
    return TenantTopic.OPERATIONS.of(deployment);
  }

  public static String poison(String deployment) {
    return TenantTopic.POISON.of(deployment);
  }

  /**
   * Topic of the DRBD states and heartbeats that the agents of one physical cluster publish.
   *
   * @param siteId the first 12 characters of the UID of the cluster's kube-system namespace
   */
  public static String siteDrbd(String siteId) {
    return "site-" + siteId + ".drbd";
  }

  /**
   * Topic of the requests to the agents of one physical cluster. Only the control plane writes it.
   */
  public static String siteActions(String siteId) {
    return SITE_ACTIONS + siteId;
  }

  /** Consumer group of the instances that run this deployment alone. */
  public static String dedicatedInstances(String tenant) {
    return "site-recovery.dr-" + tenant;
  }

  private Topics() {}
}
