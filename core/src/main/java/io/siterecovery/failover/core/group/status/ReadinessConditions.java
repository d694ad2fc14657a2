package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Readiness;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.status.DoubleWriter;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UnprotectedVm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the {@code ReadyForFailover} and {@code Synced} conditions. They continuously report
 * what a dry run would, as far as that is possible without querying an API server.
 *
 * @param found sync problems for the standby site
 * @param warnings warnings about the active site, such as a disk without a replica
 * @param failure the validation errors, if they leave the group without any valid member
 */
record ReadinessConditions(
    GroupObservation observed,
    SyncResult found,
    List<String> warnings,
    Supplier<Optional<String>> failure) {

  private static final String READY = ConditionType.READY_FOR_FAILOVER.type();
  private static final String SYNCED = ConditionType.SYNCED.type();

  /**
   * @param requested returns the preflight input for a failover to the given site
   */
  Condition ready(Function<ClusterId, ObservedGroup> requested) {
    Optional<ClusterId> activeSite = observed.activeSite();
    Optional<ClusterId> other = activeSite.flatMap(this::otherThan);
    if (other.isEmpty()) {
      return condition(READY, "False", "NoHolder", withoutActiveSite());
    }
    Optional<Ownership.Lock> lock =
        observed.ownership().map(ObservedOwnership::ownership).flatMap(Ownership::lock);
    if (lock.isPresent()) {
      return condition(
          READY, "False", "InOperation", "Failover " + lock.get().failover() + " is in progress");
    }
    if (!observed.hasMembers()) {
      return condition(READY, "False", "NoMembers", withoutMembers());
    }
    ObservedGroup group = requested.apply(other.get());
    Readiness readiness = Readiness.of(observed.group(), group, activeSite.get(), other.get());
    if (!readiness.blockers().isEmpty()) {
      return withFindings("False", Readiness.combine(readiness.blockers()));
    }
    if (!readiness.notYet().isEmpty()) {
      return withFindings("Unknown", Readiness.combine(readiness.notYet()));
    }
    return tainted(other.get()).orElseGet(() -> ready(other.get(), group.remarks()));
  }

  /** Gives the cause directly, so that users need not look it up in another condition. */
  private String withoutActiveSite() {
    return failure
        .get()
        .map(why -> "Validation failed: " + why)
        .orElse("the group has no active site; see the Owned condition");
  }

  private String withoutMembers() {
    return withRemarks(
        "no VM has joined the group, so a failover would recover none",
        Stream.concat(
                observed.restrictions().refusesMembers().stream(),
                observed.restrictions().pending().waits().stream())
            .toList());
  }

  private Optional<ClusterId> otherThan(ClusterId activeSite) {
    return observed.sites().stream()
        .map(GroupObservation.Site::cluster)
        .filter(site -> !site.equals(activeSite))
        .findFirst();
  }

  private static Condition ready(ClusterId target, List<String> remarks) {
    String message = "ready for a planned failover to " + target;
    return condition(READY, "True", "Ready", withRemarks(message, remarks));
  }

  private Condition withFindings(String status, Refusal why) {
    List<String> also = caveats();
    return condition(
        READY,
        status,
        why.reason(),
        why.message() + (also.isEmpty() ? "" : "\nAlso: " + String.join("; ", also)));
  }

  private static String withRemarks(String message, List<String> remarks) {
    return message + remarks.stream().map(r -> "; " + r).collect(Collectors.joining());
  }

  /**
   * Reports taints that prevent a start. The API server is queried for other groups' VMs on the
   * tainted nodes only when a failover is requested.
   */
  private Optional<Condition> tainted(ClusterId target) {
    List<NodeTaint> taints = observed.taints().toRemoveAt(target);
    if (taints.isEmpty()) {
      return Optional.empty();
    }
    String first =
        "taints must be removed on %s first: %s; "
            .formatted(target, Taints.observed(taints).described());
    AffectedGroups others = observed.taints().otherGroupsAt(target);
    return Optional.of(
        others.isEmpty()
            ? withFindings(
                "Unknown",
                new Refusal(
                    "TaintsNotChecked",
                    first + "a failover or dry run checks whether this affects other groups' VMs"))
            : withFindings(
                "False",
                new Refusal(
                    "UnsafeToRemoveTaints",
                    first
                        + "other Protection Groups have running VMs there: "
                        + others.described(observed.group().namespace()))));
  }

  /** Why a planned failover is refused, whatever the state of the VMs. */
  Optional<Refusal> refusal() {
    return observed
        .restrictions()
        .refusesFailovers()
        .map(why -> new Refusal("NotTakenOn", why))
        .or(() ->
            SpecReconciliation.condition(observed).map(c -> new Refusal("Contested", c.message())))
        .or(this::fenceNotEnforced)
        .or(this::doubleWriters)
        .or(this::nothingToMove)
        .or(new TerminatingReplicas(observed)::refusal);
  }

  /**
   * Why no failover may move a group without members, for which nothing would be verified. It may
   * only follow its VMs to the standby site. If one of them also runs at the active site, the
   * status would then advise stopping that guest.
   */
  Optional<Refusal> nothingToMove() {
    PendingMembers pending = observed.restrictions().pending();
    return observed.restrictions().unjoined().stream()
        .filter(_ -> !observed.hasMembers())
        .flatMap(vms -> vms.sites().stream())
        .filter(site -> observed.activeSite().equals(Optional.of(site.cluster())))
        .filter(site ->
            site.members().stream()
                .anyMatch(
                    vm -> vm.power() == Power.UP || pending.runsAt(site.cluster(), vm.name())))
        .findFirst()
        .map(site ->
            new Refusal(
                "GroupFailed",
                "no VM has joined the group, so a failover would leave its VMs on "
                    + site.cluster(),
                "let the VMs join first",
                pending.unprotected().stream().map(UnprotectedVm::message).toList()));
  }

  private Optional<Refusal> fenceNotEnforced() {
    return observed.sites().stream()
        .filter(site -> !site.fenceEnforced().orElse(true))
        .findFirst()
        .map(site ->
            new Refusal("FenceNotEnforced", OutageMessages.fenceNotEnforced(site.cluster())));
  }

  /** The replicas agree while two guests corrupt a disk, so verification would find no loss. */
  private Optional<Refusal> doubleWriters() {
    List<DoubleWriter> writers = new DoubleWriters(observed).all();
    return writers.stream()
        .findFirst()
        .map(first ->
            new Refusal(
                "SplitBrainSuspected",
                "VMs are running at both sites on the same disk, which corrupts it",
                first.nextStep(observed.group().namespace()),
                writers.stream().map(DoubleWriter::vm).toList()));
  }

  /** Remarks that a dry run reports in addition. */
  List<String> remarks() {
    List<String> remarks = caveats();
    new TestHistory(observed).estimate().ifPresent(e -> remarks.add("estimate: " + e.described()));
    return remarks;
  }

  /** Findings that do not prevent a failover, but that users should know before it. */
  private List<String> caveats() {
    List<String> caveats = new ArrayList<>();
    paused().ifPresent(caveats::add);
    if (!found.problems().isEmpty()) {
      caveats.add("some resources are out of sync; see the " + SYNCED + " condition");
    }
    caveats.addAll(found.waiting());
    caveats.addAll(warnings);
    return caveats;
  }

  private Optional<String> paused() {
    return observed
        .definition()
        .filter(Definition::paused)
        .map(_ -> "the group is paused, so its resources at the standby site may be out of date");
  }

  Condition synced() {
    if (paused().isPresent()) {
      return condition(
          SYNCED,
          "Unknown",
          "Paused",
          "resources are not synced while the group is paused; set spec.paused to false to resume");
    }
    if (found.site().isEmpty()) {
      return condition(
          SYNCED,
          "Unknown",
          "Pending",
          "resources are synced only while the group has an active site, both sites are"
              + " reachable, and no failover is in progress");
    }
    ClusterId site = found.site().get();
    if (!found.problems().isEmpty()) {
      boolean prevents = found.problems().stream().anyMatch(ReadinessConditions::isNotCopied);
      return condition(
          SYNCED,
          "False",
          prevents ? "NotCopied" : "Drifted",
          site
              + ": "
              + String.join("; ", found.problems().stream().map(SyncResult::described).toList()));
    }
    return found.compared()
        ? condition(
            SYNCED,
            "True",
            "Copied",
            "%d %s synced to %s"
                .formatted(
                    found.count(), found.count() == 1 ? "resource is" : "resources are", site))
        : condition(SYNCED, "Unknown", "Copying", "syncing resources to " + site);
  }

  private static boolean isNotCopied(SyncProblem problem) {
    ResourceKind kind = problem.id().kind();
    return problem.prevents()
        || ((ResourceKind.NETWORKING.contains(kind) || kind.equals(ResourceKind.PROTECTION_GROUP))
            && (problem instanceof SyncProblem.Missing || problem instanceof SyncProblem.Refused));
  }
}
