package io.siterecovery.platform.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ObjectName;
import java.util.HashSet;
import java.util.Set;

/** Tracks object names for an event handler that has no cache of its own. */
final class NameTrackingFollower implements Keeper {

  private final Follower handler;
  private final Set<ObjectName> names = new HashSet<>();

  NameTrackingFollower(Follower handler) {
    this.handler = handler;
  }

  @Override
  public Set<ObjectName> kept() {
    return names;
  }

  @Override
  public void observed(GenericKubernetesResource object) {
    names.add(ObjectName.of(object));
    handler.observed(object);
  }

  @Override
  public void vanished(String namespace, String name) {
    if (names.remove(new ObjectName(namespace, name))) {
      handler.vanished(namespace, name);
    }
  }

  @Override
  public void listed() {
    handler.listed();
  }

  @Override
  public void lost(KubernetesFailure failure) {
    handler.lost(failure);
  }
}
