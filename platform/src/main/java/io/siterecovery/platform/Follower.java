package io.siterecovery.platform;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;

/**
 * An event handler for a watch. It receives the objects of one kind, in order, on the context that
 * called {@code follow}. An unchanged object may be delivered again.
 */
public interface Follower {

  void observed(GenericKubernetesResource object);

  /**
   * An object was deleted.
   *
   * @param namespace empty for cluster-scoped objects
   */
  void vanished(String namespace, String name);

  /**
   * All objects have been reported since the start or the last {@link #lost}. Objects that were
   * deleted in between have been reported as vanished.
   */
  void listed();

  /**
   * The watch was interrupted, or the list failed. The state is unknown until the next {@link
   * #listed}. This is not called again while the reason stays the same. With {@code NOT_FOUND} the
   * kind is not installed; it is requested again every 10 s.
   */
  void lost(KubernetesFailure failure);
}
