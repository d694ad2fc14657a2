package io.siterecovery.failover.adapter;

import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out whether a site may get the copy of a disk, which is so if nothing there could open it.
 *
 * <p>The fence refuses new pods. But a pod may be older than the fence, and wait for a PVC that
 * does not exist yet, as when Git has applied a backup job to both sites. It would start as soon as
 * the copy appears. So the pods are read after the fence has proved to be enforced, when no more of
 * them can be added.
 */
public final class NewCopies {

  /**
   * What has to happen before these PVCs may be created, as a clause that follows "until".
   *
   * @param isFenced whether the site {@linkplain FencePolicies#enforces enforces} the fence
   * @param entries the fence's entries for the PVCs; empty for an object that no pod can name
   */
  public static Future<Optional<String>> obstacle(
      Future<Boolean> isFenced, KubernetesApi site, String namespace, Set<String> entries) {
    return isFenced.compose(holds -> {
      if (!holds) {
        return Future.succeededFuture(Optional.of(site.name() + " enforces the fence"));
      }
      if (entries.isEmpty()) {
        return Future.succeededFuture(Optional.empty());
      }
      return RunningVms.podsOn(site, namespace, entries, _ -> true)
          .map(pods ->
              pods.keySet().stream()
                  .sorted()
                  .findFirst()
                  .map(pod ->
                      "you delete the pod %s/%s on %s, which would open the disk there"
                          .formatted(namespace, pod, site.name())));
    });
  }

  private NewCopies() {}
}
