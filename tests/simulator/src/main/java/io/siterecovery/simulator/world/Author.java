package io.siterecovery.simulator.world;

/**
 * The author of a write.
 *
 * @param user as the API server knows it
 * @param who name in the trace: {@code cp1}, {@code git}, {@code kubevirt}
 * @param deployment owner of the credential; empty for other users
 * @param ours whether the control plane writes
 * @param human whether a user or a user's tool writes
 * @param decidedAt when the control plane decided a patch, in microseconds. A paused process sends
 *     it much later
 */
public record Author(
    String user, String who, String deployment, boolean ours, boolean human, long decidedAt) {

  Author(String user, String who, String deployment, boolean ours, boolean human) {
    this(user, who, deployment, ours, human, Long.MAX_VALUE);
  }

  public static final Author KUBEVIRT = new Author("kubevirt", "kubevirt", "", false, false);
  public static final Author SYSTEM = new Author("system", "kubernetes", "", false, false);

  /** An administrator who restores etcd, which no admission policy sees. */
  public static final Author RESTORE = ofUser("restore");

  public Author decidingAt(long micros) {
    return new Author(user, who, deployment, ours, human, micros);
  }

  public static Author ofUser(String who) {
    return new Author("user:" + who, who, "", false, true);
  }

  /** The service account of a deployment, which all processes use. */
  public static Author controlPlane(String process, String deployment) {
    return new Author(
        "system:serviceaccount:dr-" + deployment + ":site-recovery",
        process,
        deployment,
        true,
        false);
  }
}
