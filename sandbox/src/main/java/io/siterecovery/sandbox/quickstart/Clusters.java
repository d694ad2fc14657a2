package io.siterecovery.sandbox.quickstart;

/** The three API servers, either embedded or supplied by the user. */
interface Clusters extends AutoCloseable {

  /** The kubeconfig of an administrator. */
  String administrator(Role role);

  /** The kubeconfig of the KubeVirt, CSI and node simulators. */
  String players(Role role);

  /** The kubeconfig of a deployment on a workload cluster. */
  String deployment(Role role, Deployment deployment);

  /** The kubeconfig of the control plane on the quorum cluster. */
  String controlPlane();

  /** The kubeconfig of the tenant-manager on the quorum cluster. */
  String tenantManager();

  @Override
  void close();
}
