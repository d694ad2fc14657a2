package io.siterecovery.failover.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.group.network.DnsPolicy;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The DNSEndpoints in {@code dr-<d>}, as far as a watch has reported them. */
final class DnsEndpoints implements Follower {
  private static final ResourceKind KIND = ResourceKind.DNS_ENDPOINT;

  private final KubernetesApi quorum;
  private final String namespace;
  private final Runnable changed;
  private final Map<GroupId, JsonNode> objects = new LinkedHashMap<>();
  private final Map<GroupId, Set<String>> names = new LinkedHashMap<>();
  private final Consumer<GroupId> rewritten;
  private Listing.State state = Listing.State.PENDING;
  private @Nullable Watch watch;

  /**
   * @param changed called when the watch's state has changed, or a name has become free
   * @param rewritten called for any change of an object
   */
  DnsEndpoints(Ports ports, Runnable changed, Consumer<GroupId> rewritten) {
    this.quorum = ports.quorum();
    this.namespace = ports.tenant().namespace();
    this.changed = changed;
    this.rewritten = rewritten;
  }

  void open() {
    if (watch == null) {
      watch = quorum.follow(KIND, namespace, Selector.ALL, this);
    }
  }

  void close() {
    if (watch != null) {
      watch.close();
      watch = null;
      state = Listing.State.PENDING;
      objects.clear();
      names.clear();
    }
  }

  Listing.State state() {
    return state;
  }

  Optional<JsonNode> of(GroupId group) {
    return Optional.ofNullable(objects.get(group));
  }

  /** The names of each group that has any. */
  Map<GroupId, Set<String>> published() {
    return names;
  }

  /** Creates the object, or patches it if the write has a resourceVersion. */
  Future<?> write(GroupId group, ObjectNode object) {
    return object.path("metadata").has("resourceVersion")
        ? quorum.mergePatch(KIND, namespace, group.ownershipName(), object)
        : quorum.create(KIND, KubernetesJson.object(object));
  }

  @Override
  public void observed(GenericKubernetesResource object) {
    JsonNode tree = KubernetesJson.tree(object);
    GroupId group = GroupId.ofOwnership(object.getMetadata().getName());
    // An object without a fencing token is an administrator's. Writing over it fails, and is
    // reported.
    store(group, ObjectSummary.annotation(tree, ApiGroups.CLAIM).isEmpty() ? null : tree);
  }

  @Override
  public void vanished(String in, String name) {
    store(GroupId.ofOwnership(name), null);
  }

  private void store(GroupId group, @Nullable JsonNode object) {
    objects.compute(group, (_, _) -> object);
    Set<String> now = object == null ? Set.of() : DnsPolicy.published(object);
    Set<String> before =
        Objects.requireNonNullElse(
            now.isEmpty() ? names.remove(group) : names.put(group, now), Set.of());
    if (state == Listing.State.LISTED) {
      rewritten.accept(group);
      if (!now.containsAll(before)) {
        changed.run();
      }
    }
  }

  @Override
  public void listed() {
    state = Listing.State.LISTED;
    changed.run();
  }

  @Override
  public void lost(KubernetesFailure failure) {
    state =
        switch (failure.reason()) {
          case NOT_FOUND -> Listing.State.NOT_INSTALLED;
          case FORBIDDEN -> Listing.State.FORBIDDEN;
          case CONFLICT, ALREADY_EXISTS, INVALID, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER ->
              Listing.State.PENDING;
        };
    changed.run();
  }
}
