package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.group.membership.GroupParser.ParsedGroup;
import io.siterecovery.failover.core.group.membership.ResolvedGroup.Source;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy.Role;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpecBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves a group's spec from its objects on the quorum cluster and at both sites. It first gives
 * each site's object its role, and then takes the first source that exists: the original in {@code
 * dr-<d>}, an original at a site, or a copy that stands in for the original.
 *
 * @param leaving whether the deployment is releasing the group. Only the copies that it has to
 *     delete count then
 */
public record GroupResolver(
    GroupId group,
    Owner owner,
    boolean leaving,
    ClusterState quorum,
    ClusterState primary,
    ClusterState dr) {

  /**
   * What is known of one cluster.
   *
   * @param stored its ProtectionGroup with the group's name
   */
  public record ClusterState(
      String name, Optional<ReachabilityFact> reachability, Optional<ParsedGroup> stored) {

    ClusterId id() {
      return new ClusterId(name);
    }

    String siteId() {
      return reachability.map(ReachabilityFact::siteId).orElse("");
    }

    Optional<Copy> object() {
      return stored.flatMap(ParsedGroup::object);
    }

    Optional<Copy> original() {
      return object().filter(object -> !object.isManagedCopy());
    }

    boolean isInvalid() {
      return stored.flatMap(ParsedGroup::fault).isPresent();
    }

    boolean lacksGroup() {
      return stored.isEmpty() && reachability.filter(ReachabilityFact::complete).isPresent();
    }

    boolean isUnobserved() {
      return stored.isEmpty()
          && reachability.filter(r -> !r.reachable() && !r.complete()).isPresent();
    }

    /** When one of its objects was created, by the control plane's clock. */
    Instant creationOf(ObjectMeta object) {
      return object
          .createdAt()
          .minus(reachability.map(ReachabilityFact::clockAhead).orElse(Duration.ZERO));
    }

    /** Definitions at different sites are ordered by their creation. */
    Definition define(ObjectMeta meta, ProtectionGroupSpec spec) {
      return new Definition(Optional.of(id()), meta.withCreatedAt(creationOf(meta)), spec);
    }

    boolean wasLostBefore(Instant moment) {
      return reachability.filter(r -> !r.reachable() && r.since().isBefore(moment)).isPresent();
    }
  }

  public ResolvedGroup resolve() {
    Map<ClusterId, Copy> objects = new HashMap<>();
    sites().forEach(site -> inRole(site).ifPresent(object -> objects.put(site.id(), object)));
    return new ResolvedGroup(leaving ? new Source.Absent() : source(), objects);
  }

  private Source source() {
    Optional<Definition> original = originalOnQuorumCluster().or(() -> firstSite(this::originalAt));
    if (original.isPresent()) {
      return new Source.Original(original.get());
    }
    Optional<Definition> standIn =
        lastValidOnQuorumCluster()
            .or(() -> firstSite(this::lastValidAt))
            .or(() -> firstSite(this::unobservedAt));
    if (standIn.isPresent()) {
      return new Source.StandIn(standIn.get());
    }
    if (quorum.isInvalid() || sites().anyMatch(ClusterState::isInvalid)) {
      return new Source.Invalid();
    }
    return copies().anyMatch(copy -> CopyOrigin.outlivedQuorum(copy, quorum.siteId()))
        ? new Source.AwaitsRestore()
        : new Source.Absent();
  }

  private Optional<Copy> inRole(ClusterState site) {
    return site.object()
        .filter(_ -> !site.isInvalid())
        .map(object ->
            object.isManagedCopy() ? promoteIfOrphaned(site, object) : demoteIfSecond(site, object))
        .filter(object ->
            !leaving || (object.role() == Role.COPY && CopyOrigin.isDeletable(group, object)));
  }

  /** A copy that outlives its original counts as the original. */
  private Copy promoteIfOrphaned(ClusterState site, Copy copy) {
    boolean promoted =
        other(site).lacksGroup()
            && quorum.lacksGroup()
            && !CopyOrigin.outlivedQuorum(copy, quorum.siteId())
            && (CopyOrigin.outlivedSite(copy, other(site).siteId())
                || CopyOrigin.isKept(group, copy, mayBeActive(site, copy)));
    return promoted ? new Copy(copy.meta(), copy.spec(), copy.status(), Role.PROMOTED) : copy;
  }

  /** While a group fails over, either site may end up active. */
  private boolean mayBeActive(ClusterState site, Copy copy) {
    return switch (owner) {
      case Owner.At(var active) -> active.equals(site.id());
      case Owner.Moving _ -> true;
      case Owner.Unclaimed _ -> !"stopped".equals(copy.spec().desiredState());
    };
  }

  /**
   * The second of two originals counts as the copy if it alone was a copy before, or if a user
   * created it while the other site was unreachable.
   */
  private Copy demoteIfSecond(ClusterState site, Copy object) {
    boolean isReplacement = other(site).wasLostBefore(site.creationOf(object.meta()));
    return other(site)
        .original()
        .filter(first -> CopyOrigin.wasCopy(object) ? !CopyOrigin.wasCopy(first) : isReplacement)
        .map(first -> SpecReconciliation.demote(first, object))
        .orElse(object);
  }

  private Optional<Definition> originalOnQuorumCluster() {
    return quorum
        .stored()
        .filter(stored -> stored.memberNamespace().equals(Optional.of(group.namespace())))
        .flatMap(ParsedGroup::object)
        .map(original -> new Definition(Optional.empty(), original.meta(), original.spec()));
  }

  private Optional<Definition> originalAt(ClusterState site) {
    Copy original = inRole(site).orElse(null);
    if (original == null || original.isManagedCopy()) {
      return Optional.empty();
    }
    Optional<ClusterId> at = Optional.of(site.id());
    ProtectionGroupSpec spec =
        copyAt(other(site))
            .map(copy -> new SpecReconciliation(at, original, other(site).id(), copy))
            .map(SpecReconciliation::effectiveSpec)
            .orElse(original.spec());
    return Optional.of(site.define(original.meta(), spec));
  }

  /** A copy that was not edited is preferred, because edits of these copies do not count. */
  private Optional<Definition> lastValidOnQuorumCluster() {
    return quorum
        .object()
        .flatMap(invalid ->
            copies()
                .filter(copy -> copy.isOf(invalid.meta().uid()) || isOfPredecessor(copy, invalid))
                .max(Comparator.comparing(SpecReconciliation::isAsCopied))
                .map(copy ->
                    new Definition(Optional.empty(), invalid.meta(), lastValid(invalid, copy))));
  }

  /**
   * An original that was recreated or restored has a new UID, while its copies keep the old one. It
   * is still the same group if it lists a VM of their namespace.
   */
  private boolean isOfPredecessor(Copy copy, Copy original) {
    return quorum.isInvalid()
        && CopyOrigin.isOfQuorum(copy)
        && original.spec().virtualMachines().stream()
            .anyMatch(vm -> group.namespace().equals(vm.namespace()));
  }

  private Optional<Definition> lastValidAt(ClusterState site) {
    return site.original()
        .flatMap(invalid ->
            copyAt(other(site)).map(copy -> site.define(invalid.meta(), lastValid(invalid, copy))));
  }

  /**
   * The last valid definition of an object that is invalid now, from its copy. One invalid member
   * must not end the protection of the others.
   */
  private static ProtectionGroupSpec lastValid(Copy invalid, Copy copy) {
    ProtectionGroupSpec now = invalid.spec();
    ProtectionGroupSpec valid = copy.spec();
    return ProtectionGroupSpecBuilder.builder(valid)
        .desiredState(now.desiredState())
        .paused(now.paused())
        .vmPower(now.vmPower())
        .testSchedule(now.testSchedule())
        .shutdown(now.shutdown())
        .rpoSeconds(now.rpoSeconds())
        .snapshots(now.snapshots())
        .build();
  }

  /** After Kafka has lost its data, only the copy shows what an unreachable site has defined. */
  private Optional<Definition> unobservedAt(ClusterState site) {
    return copyAt(other(site))
        .filter(_ -> site.isUnobserved())
        .map(copy ->
            new Definition(
                Optional.of(site.id()),
                copy.meta().withCreatedAt(other(site).creationOf(copy.meta())),
                copy.spec()));
  }

  private Optional<Definition> firstSite(Function<ClusterState, Optional<Definition>> find) {
    return find.apply(primary).or(() -> find.apply(dr));
  }

  private Optional<Copy> copyAt(ClusterState site) {
    return inRole(site).filter(Copy::isManagedCopy);
  }

  private Stream<Copy> copies() {
    return sites().flatMap(site -> copyAt(site).stream());
  }

  private Stream<ClusterState> sites() {
    return Stream.of(primary, dr);
  }

  private ClusterState other(ClusterState site) {
    return site.name().equals(primary.name()) ? dr : primary;
  }
}
