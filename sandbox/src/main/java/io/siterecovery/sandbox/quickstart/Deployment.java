package io.siterecovery.sandbox.quickstart;

import java.util.List;

/**
 * One of the tenants that share the two sites.
 *
 * @param storageModel as in its ProtectionZone
 */
record Deployment(String name, List<String> namespaces, String storageModel) {

  static final Deployment PROD =
      new Deployment("prod", List.of("default", "production", "dr-system"));
  static final Deployment STAGING = new Deployment("staging", List.of("staging"));
  static final List<Deployment> ALL = List.of(PROD, STAGING);

  Deployment(String name, List<String> namespaces) {
    this(name, namespaces, "linstor");
  }

  boolean usesDrbdOperator() {
    return storageModel.equals("drbd-operator");
  }

  /** On the quorum cluster. */
  String namespace() {
    return "dr-" + name;
  }

  /** The user of its kubeconfigs. */
  String user() {
    return "site-recovery:" + name;
  }
}
