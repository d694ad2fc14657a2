package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects of one kind in one namespace of one cluster.
 *
 * @param objects by name, as {@link ObjectSummary} reduces them. Unless the state is known, they
 *     are the last ones that were seen
 */
public record Listing(State state, Map<String, JsonNode> objects) {
  public static final Listing PENDING = new Listing(State.PENDING, Map.of());

  public enum State {
    /** The watch has not started, or is interrupted. */
    PENDING,
    LISTED,
    NOT_INSTALLED,
    FORBIDDEN
  }

  /** Whether an absent object is known not to exist. */
  public boolean isKnown() {
    return state == State.LISTED || state == State.NOT_INSTALLED;
  }

  public Optional<JsonNode> get(String name) {
    return Optional.ofNullable(objects.get(name));
  }

  public Stream<JsonNode> stream() {
    return objects.values().stream();
  }

  /** Why the objects are not known; empty if they are. */
  public Optional<String> problem(ResourceKind kind, ClusterId site) {
    return switch (state) {
      case LISTED, NOT_INSTALLED -> Optional.empty();
      case PENDING ->
          Optional.of("%s on %s have not been listed yet".formatted(kind.plural(), site));
      case FORBIDDEN ->
          Optional.of(
              "the control plane may not watch %s on %s. Apply rbac-network.yaml there"
                  .formatted(kind.plural(), site));
    };
  }
}
