package io.siterecovery.failover.core.definition;

import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The sync state of a group's resources at the standby site.
 *
 * @param site the sync target; empty while syncing is suspended
 * @param compared whether every resource has been compared since it last changed
 * @param count number of resources
 * @param waiting why VMs could not start there immediately even though all resources are synced
 * @param quota of the namespace there
 */
public record SyncResult(
    Optional<ClusterId> site,
    boolean compared,
    int count,
    List<SyncProblem> problems,
    List<String> waiting,
    RemainingQuota quota) {

  public static final SyncResult NONE = new SyncResult(Optional.empty(), false, 0, List.of());

  /** An edit is checked against empty nodes, so stopping other VMs would not help. */
  private static final String LARGER_NODE =
      "provide a larger node there. If the estimate is wrong, annotate the ProtectionGroup with %s=capacity"
          .formatted(ApiGroups.IGNORE_OBSTACLES);

  public SyncResult(
      Optional<ClusterId> site, boolean compared, int count, List<SyncProblem> problems) {
    this(site, compared, count, problems, List.of(), RemainingQuota.UNLIMITED);
  }

  public SyncResult {
    problems = List.copyOf(problems);
    waiting = waiting.stream().map(UserText::line).toList();
  }

  public SyncResult with(List<String> vmsWaiting, RemainingQuota left) {
    return new SyncResult(site, compared, count, problems, vmsWaiting, left);
  }

  public SyncResult and(List<SyncProblem> more) {
    return new SyncResult(
        site,
        compared,
        count,
        Stream.concat(problems.stream(), more.stream()).toList(),
        waiting,
        quota);
  }

  /**
   * @param listed whether all resources that have to be compared are known
   */
  public SyncResult comparedIf(boolean listed) {
    return new SyncResult(site, compared && listed, count, problems, waiting, quota);
  }

  public SyncResult of(Predicate<SyncProblem> which) {
    return new SyncResult(
        site, compared, count, problems.stream().filter(which).toList(), waiting, quota);
  }

  /** The problems that prevent VMs from starting at the given site. */
  public List<String> preventing(ClusterId at) {
    return site.filter(at::equals).isEmpty()
        ? List.of()
        : problems.stream().filter(SyncProblem::prevents).map(SyncResult::described).toList();
  }

  /** Whether the sync cannot complete until a user acts. */
  public boolean isStuck() {
    return problems.stream()
        .filter(SyncProblem::prevents)
        .anyMatch(one -> !(one instanceof SyncProblem.Missing missing && missing.isTerminating()));
  }

  /** The objects that the site lacks. An outdated one blocks only planned failovers. */
  public List<SyncProblem> unusableAt(ClusterId at) {
    return problems.stream()
        .filter(problem -> site.equals(Optional.of(at)) && problem.prevents())
        .filter(problem ->
            problem instanceof SyncProblem.Missing
                || problem instanceof SyncProblem.Refused
                || problem instanceof SyncProblem.Conflict)
        .toList();
  }

  /** One line, although it quotes the names and values of users' objects. */
  public static String described(SyncProblem problem) {
    return UserText.line(sentence(problem));
  }

  private static String sentence(SyncProblem problem) {
    return switch (problem) {
      case SyncProblem.Missing(var id, var why, _, _) -> id + " " + why;
      case SyncProblem.Refused(var id, var why, _) -> id + " was rejected: " + why;
      case SyncProblem.Orphaned(var id, var why) -> id + " " + why;
      case SyncProblem.Drifted(var id, var differences) ->
          id + ": " + String.join(", ", differences);
      case SyncProblem.Adapted(var id, var differences) ->
          id + " is modified by the cluster on write: " + String.join(", ", differences);
      case SyncProblem.ChangedBack(var id, var differences, _) ->
          id + " is reverted by another tool after every sync: " + String.join(", ", differences);
      case SyncProblem.Contested(var id, var differences) ->
          ("%s was changed at both sites. Annotate the version to discard with"
                  + " %s=true. Differences: %s")
              .formatted(id, ApiGroups.ADOPT, String.join(", ", differences));
      case SyncProblem.UnsyncedEdit(var id, var direction, var differences) ->
          ("%s has an edit on %s that was never synced to %s, so it is not overwritten: %s. Make"
                  + " the same edit on %s, or discard it by annotating the object on %s with %s=true")
              .formatted(
                  id,
                  direction.to(),
                  direction.from(),
                  String.join(", ", differences),
                  direction.from(),
                  direction.to(),
                  ApiGroups.ADOPT);
      case SyncProblem.HeldBack(var id, var direction, var obstacle) ->
          "%s keeps its previous definition, because the edited one could not start on %s: %s. Undo the edit, or %s"
              .formatted(
                  id,
                  direction.to(),
                  obstacle.detail(),
                  obstacle.cause() == Obstacle.Cause.CAPACITY
                      ? LARGER_NODE
                      : Obstacle.remedy(List.of(obstacle)));
      case SyncProblem.InUse(var id, var direction) ->
          ("%s differs from the version on %s but is not overwritten, because other workloads on"
                  + " %s use it. Update or delete it manually on %s")
              .formatted(id, direction.from(), direction.to(), direction.to());
      case SyncProblem.Conflict(var id, var differences, _) ->
          id
              + " differs and is not managed by Site Recovery: "
              + String.join(", ", differences)
              + remedy(id);
    };
  }

  private static String remedy(ObjectRef conflicting) {
    if (conflicting.kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      return ". To overwrite it, run at that site: kubectl annotate vm %s -n %s %s=true"
          .formatted(conflicting.name(), conflicting.namespace(), ApiGroups.ADOPT);
    }
    return conflicting.kind().isConfiguration()
        ? ". To keep the difference, annotate it with %s=true; to overwrite it, annotate it with %s=true"
            .formatted(ApiGroups.SITE_SPECIFIC, ApiGroups.ADOPT)
        : "";
  }
}
