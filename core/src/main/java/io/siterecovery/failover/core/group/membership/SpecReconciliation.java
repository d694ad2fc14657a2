package io.siterecovery.failover.core.group.membership;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.Member;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Difference;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the spec of a ProtectionGroup with one of its copies. Users edit whichever object they
 * can reach, which is the copy when the original's site is down.
 *
 * <p>An annotation on the copy holds the digest of the last synced spec, and shows which object has
 * changed since. An edit of the copy takes effect immediately, and is written to the original once
 * its site is reachable. If both changed, neither is overwritten. {@code desiredState} is per site
 * and is not compared. An original that was {@linkplain SpecRevision restored} to an older state
 * follows its copy.
 *
 * <p>An original in {@code dr-<d>} has two copies, and always applies. Users who can edit a copy
 * may have no rights on the quorum cluster, so their edits are reverted, and nothing that they can
 * write on a copy decides whether the original is changed.
 *
 * @param originalAt empty for {@code dr-<d>}
 */
public record SpecReconciliation(
    Optional<ClusterId> originalAt, Copy original, ClusterId copyAt, Copy copy) {

  private static final String CONTESTED = "Contested";

  /** Which of the two objects was changed since they last agreed. */
  private enum Change {
    NONE,
    ORIGINAL,
    COPY,
    BOTH
  }

  /** The spec of the original with the edits of the copy. */
  public ProtectionGroupSpec effectiveSpec() {
    return switch (change()) {
      case NONE, ORIGINAL -> original.spec();
      case COPY, BOTH -> copy.spec().withDesiredState(original.spec().desiredState());
    };
  }

  /** Digest of a spec, as the annotations of copy and original contain it. */
  public static String digest(ProtectionGroupSpec spec) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.set("spec", ResourceJson.write(spec.withDesiredState(null)));
    return DefinitionCopy.digest(ResourceKind.PROTECTION_GROUP, object);
  }

  /** Pairs the original with each of its copies, that at the active site first. */
  public static List<SpecReconciliation> of(GroupObservation observed) {
    Optional<ClusterId> active = observed.activeSite();
    return observed.sites().stream()
        .sorted(Comparator.comparing(site -> !active.equals(Optional.of(site.cluster()))))
        .flatMap(site -> at(observed, site).stream())
        .toList();
  }

  /** Pairs the original with the copy at a site; empty unless both exist. */
  public static Optional<SpecReconciliation> at(GroupObservation observed, Site site) {
    Definition definition = observed.definition().orElse(null);
    Copy copy = site.copy().filter(Copy::isManagedCopy).orElse(null);
    if (definition == null || copy == null) {
      return Optional.empty();
    }
    Optional<ClusterId> at = definition.at();
    if (at.isPresent()) {
      return at.filter(cluster -> !cluster.equals(site.cluster()))
          .flatMap(observed::site)
          .flatMap(Site::copy)
          .map(original -> new SpecReconciliation(at, original, site.cluster(), copy));
    }
    Copy original = new Copy(definition.meta(), definition.spec(), copy.status());
    GroupId group = observed.group();
    return Optional.of(
        new SpecReconciliation(
            at, qualified(original, group), site.cluster(), qualified(copy, group)));
  }

  /** At a site a member may leave out its namespace. In {@code dr-<d>} it may not. */
  private static Copy qualified(Copy object, GroupId group) {
    List<Member> members = object.spec().virtualMachines();
    if (members.stream().allMatch(member -> member.namespace() != null)) {
      return object;
    }
    List<Member> qualified = members.stream().map(m -> m.in(group.namespace())).toList();
    return new Copy(object.meta(), object.spec().withVirtualMachines(qualified), object.status());
  }

  boolean agrees() {
    return change() == Change.NONE;
  }

  private Change change() {
    if (isSame(original.spec(), copy.spec())) {
      return Change.NONE;
    }
    if (originalAt.isEmpty()) {
      return isCopyEdited() ? Change.COPY : Change.ORIGINAL;
    }
    if (isToBeReplaced(copy)) {
      return Change.ORIGINAL;
    }
    if (isToBeReplaced(original) || SpecRevision.isRestored(original, copy)) {
      return Change.COPY;
    }
    String copyDigest = digest(copy.spec());
    String copied = annotation(copy, ApiGroups.COPIED_SPEC);
    if (copied == null || copied.equals(copyDigest)) {
      return isReverted(copyDigest) ? Change.BOTH : Change.ORIGINAL;
    }
    return copied.equals(digest(original.spec())) ? Change.COPY : Change.BOTH;
  }

  /** Whether the copy has an edit that the original lacks, and that is not to be discarded. */
  public boolean isCopyEdited() {
    if (originalAt.isEmpty()) {
      return !isSame(original.spec(), copy.spec())
          && SpecRevision.isRestoredOnQuorum(original, copy);
    }
    if (isSame(original.spec(), copy.spec()) || isToBeReplaced(copy)) {
      return false;
    }
    String copyDigest = digest(copy.spec());
    String copied = annotation(copy, ApiGroups.COPIED_SPEC);
    return (copied != null && !copied.equals(copyDigest))
        || isReverted(copyDigest)
        || SpecRevision.isRestored(original, copy);
  }

  /**
   * Whether both specs agree, but the annotations or the status of the copy do not show that yet.
   * This runs in each decision, so it computes a digest only after such a change.
   */
  public boolean isUnrecorded() {
    String copied = annotation(copy, ApiGroups.COPIED_SPEC);
    String carried = lastWriteBack();
    return (copied == null
            || (carried.startsWith(copied + "/") && !carried.endsWith("/" + copied))
            || wasContested())
        && change() == Change.NONE
        && (isToBeReplaced(copy) || !isAsCopied(copy));
  }

  private boolean wasContested() {
    List<Condition> conditions = copy.status().conditions();
    return conditions != null && conditions.stream().anyMatch(c -> c.type().equals(CONTESTED));
  }

  /**
   * Writes a change of the copy to the original, but only once. If another tool reverts the change,
   * that is reported and not overwritten.
   */
  public Optional<Settle> writeBack() {
    if (change() != Change.COPY) {
      return Optional.empty();
    }
    String digests = digest(original.spec()) + "/" + digest(copy.spec());
    return Optional.of(
        new Settle(originalAt, original, effectiveSpec(), Map.of(ApiGroups.CARRIED_SPEC, digests)));
  }

  /** The digests before and after the last write to the original. */
  private String lastWriteBack() {
    return original.meta().annotations().getOrDefault(ApiGroups.CARRIED_SPEC, "");
  }

  static boolean isAsCopied(Copy copy) {
    return digest(copy.spec()).equals(annotation(copy, ApiGroups.COPIED_SPEC));
  }

  /** A second original as {@link #demotion} stores it: a copy that its user may have edited. */
  public static Copy demote(Copy original, Copy object) {
    Map<String, String> annotations = new HashMap<>(object.meta().annotations());
    annotations.put(ApiGroups.COPY_OF, original.meta().uid());
    annotations.putIfAbsent(ApiGroups.COPIED_SPEC, digest(original.spec()));
    annotations.putIfAbsent(ApiGroups.SEAL, Provenance.adoptedSeal(object.meta().uid()));

    ObjectMeta meta = object.meta();
    return new Copy(
        new ObjectMeta(
            meta.uid(),
            meta.resourceVersion(),
            meta.generation(),
            meta.createdAt(),
            meta.deletedAt(),
            annotations),
        object.spec(),
        object.status(),
        Copy.Role.DEMOTED);
  }

  /**
   * Writes the annotations of a copy to such an object. They are needed before the original's site
   * returns, because nothing else shows which object is the copy.
   */
  public Optional<Settle> demotion() {
    Map<String, String> annotations = new HashMap<>(copy.meta().annotations());
    annotations
        .keySet()
        .retainAll(Set.of(ApiGroups.COPY_OF, ApiGroups.COPIED_SPEC, ApiGroups.SEAL));
    return copy.role() == Copy.Role.DEMOTED
        ? Optional.of(new Settle(Optional.of(copyAt), copy, copy.spec(), annotations))
        : Optional.empty();
  }

  /** The condition to report if both objects were changed. */
  public static Optional<Condition> condition(GroupObservation observed) {
    return of(observed).stream()
        .filter(pair -> pair.change() == Change.BOTH)
        .findFirst()
        .map(pair -> pair.contested(observed.group()));
  }

  private Condition contested(GroupId group) {
    String here = originalAt.orElseThrow().name();
    String there = copyAt.name();
    List<String> differences =
        Difference.between(
                ResourceJson.write(copy.spec().withDesiredState(null)),
                ResourceJson.write(original.spec().withDesiredState(null)))
            .stream()
            .map(Difference::toString)
            .toList();
    return GroupConditions.condition(
        CONTESTED,
        "True",
        isReverted(digest(copy.spec())) ? "SetBack" : "BothChanged",
        ("The ProtectionGroup was edited on %s and %s on %s: %s. The version on %s is in effect,"
                + " and planned failovers are rejected until you discard one version. To discard the one on %s, run there: %s."
                + " To discard the one on %s, run the same command there with -n %s")
            .formatted(
                there,
                isReverted(digest(copy.spec())) ? "then reverted" : "also",
                here,
                String.join(", ", differences),
                there,
                there,
                Commands.adoptGroup(group.name(), group.namespace()),
                here,
                group.namespace()));
  }

  /**
   * Whether another tool has reverted the original after a change of the copy was written to it.
   */
  private boolean isReverted(String copyDigest) {
    return (digest(original.spec()) + "/" + copyDigest).equals(lastWriteBack());
  }

  private static boolean isSame(ProtectionGroupSpec one, ProtectionGroupSpec other) {
    return one.equals(other) || one.withDesiredState(other.desiredState()).equals(other);
  }

  private static boolean isToBeReplaced(Copy object) {
    return "true".equals(annotation(object, ApiGroups.ADOPT));
  }

  private static @Nullable String annotation(Copy object, String key) {
    return object.meta().annotations().get(key);
  }
}
