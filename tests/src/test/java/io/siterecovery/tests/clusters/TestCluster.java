package io.siterecovery.tests.clusters;

import java.util.Set;

/** The control plane of a cluster on loopback, without kubelets. */
public interface TestCluster extends AutoCloseable {

  /** A kubeconfig of a user who may do everything. */
  String administrator(String user);

  int port();

  /** The requests that RBAC has refused, each once. */
  Set<String> refusals();

  /** A number that grows with each write of this user. Dry runs do not count. */
  long writesOf(String user);

  @Override
  void close();
}
