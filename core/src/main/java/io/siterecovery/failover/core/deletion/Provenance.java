package io.siterecovery.failover.core.deletion;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Whether the control plane created an object. Tools clone and restore objects with all their
 * annotations, so the proof is a seal: an annotation that names the object's own uid, which the API
 * server gives to no other object.
 *
 * <p>The uid is not known before the object exists. Until it is sealed, a new object is recognized
 * by a pending seal with its namespace and name. A copy from an earlier release is recognized by
 * the uid of its source, the object of the same name.
 */
public enum Provenance {
  /** Created by the control plane, and sealed. */
  CREATED,
  /** Created by the control plane, and not sealed yet. */
  UNSEALED,
  /** Synced from its source, but a user may have created it. It is never deleted. */
  ADOPTED,
  /**
   * Has no seal, and names an unknown source. It is a copy of an earlier release whose source was
   * created again, or a user's object with annotations of such a copy.
   */
  UNVERIFIED,
  /** A user's object, whatever its annotations say. */
  FOREIGN;

  private static final String ADOPTED_PREFIX = "adopted:";

  /**
   * @param namespace empty for a cluster-scoped object
   * @param sourceUid of the object of the same name that this one would be made from; empty if
   *     there is none
   */
  public static Provenance of(String namespace, String name, ObjectMeta meta, String sourceUid) {
    return of(
        namespace, name, meta.uid(), key -> meta.annotations().getOrDefault(key, ""), sourceUid);
  }

  /** The same for whole objects. The source may be a missing node. */
  public static Provenance of(JsonNode object, JsonNode source) {
    JsonNode meta = object.path("metadata");
    return of(
        meta.path("namespace").asText(),
        meta.path("name").asText(),
        meta.path("uid").asText(),
        key -> meta.path("annotations").path(key).asText(),
        source.at("/metadata/uid").asText());
  }

  private static Provenance of(
      String namespace,
      String name,
      String uid,
      UnaryOperator<String> annotation,
      String sourceUid) {
    String seal = annotation.apply(ApiGroups.SEAL);
    String copyOf = annotation.apply(ApiGroups.COPY_OF);
    String madeFrom = copyOf.isEmpty() ? annotation.apply(ApiGroups.ALIAS_OF) : copyOf;
    if (!madeFrom.isEmpty() && !seal.isEmpty() && seal.equals(uid)) {
      return CREATED;
    }
    if (!madeFrom.isEmpty() && seal.equals(pendingSeal(namespace, name))) {
      return UNSEALED;
    }
    if (annotation.apply(ApiGroups.ADOPT).equals("true") || seal.equals(adoptedSeal(uid))) {
      return ADOPTED;
    }
    if (madeFrom.isEmpty() || !seal.isEmpty()) {
      return FOREIGN;
    }
    return madeFrom.equals(sourceUid) ? UNSEALED : UNVERIFIED;
  }

  /** The seal with which an object is created. */
  public static String pendingSeal(String namespace, String name) {
    return "pending:" + namespace + "/" + name;
  }

  /** The seal of an object that is synced from its source and never deleted. */
  public static String adoptedSeal(String uid) {
    return ADOPTED_PREFIX + uid;
  }

  public boolean mayDelete() {
    return this == CREATED || this == UNSEALED;
  }

  public boolean mayOverwrite() {
    return mayDelete() || this == ADOPTED;
  }

  /**
   * The seal that the object still needs.
   *
   * @param equalsSource whether it has the content of its source, so that syncing it loses nothing
   */
  public Optional<String> missingSeal(String uid, boolean equalsSource) {
    return switch (this) {
      case UNSEALED -> Optional.of(uid);
      case UNVERIFIED -> equalsSource ? Optional.of(adoptedSeal(uid)) : Optional.empty();
      case CREATED, ADOPTED, FOREIGN -> Optional.empty();
    };
  }
}
