package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.auth.User;
import org.jspecify.annotations.Nullable;

/**
 * A write that admission checks before it is stored.
 *
 * @param object what would be stored; null for a deletion
 * @param before what is stored; null for a creation
 */
public record Attributes(
    Operation operation,
    ApiResource resource,
    String subresource,
    String namespace,
    String name,
    @Nullable ObjectNode object,
    @Nullable ObjectNode before,
    User user,
    boolean dryRun) {
  /** The operation of a write; */
  public enum Operation {
    CREATE,
    UPDATE,
    DELETE
  }

  /** The object to which label selectors apply first. */
  ObjectNode subject() {
    ObjectNode after = object;
    ObjectNode old = before;
    if (after != null) {
      return after;
    }
    if (old != null) {
      return old;
    }
    throw new IllegalStateException("a write without an object");
  }
}
