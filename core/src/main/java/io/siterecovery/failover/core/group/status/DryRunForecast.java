package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.IdleVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus.Estimate;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the outcome of a dry run for each VM, with and without {@code force: true}. Both
 * predictions come from {@link Preflight}, which also evaluates real requests.
 *
 * <p>One dry run gives both, so that clients need no second one with {@code force}. That would
 * double the wait, and record a confirmation that no user gave.
 */
public final class DryRunForecast {

  /** The limit of the schema. */
  private static final int MAX_DISKS = 64;

  private final GroupObservation group;
  private final Site source;
  private final Site target;
  private final Optional<AcceptedFailover> requested;
  private final Optional<AcceptedFailover> confirmed;

  /** By VM. An emergency with a reachable source needs less than one with a lost source. */
  private final Map<String, String> ifSourceIsLost;

  private DryRunForecast(
      GroupObservation group,
      Site source,
      Site target,
      Optional<AcceptedFailover> requested,
      Optional<AcceptedFailover> confirmed) {
    this.group = group;
    this.source = source;
    this.target = target;
    this.requested = requested;
    this.confirmed = confirmed;
    this.ifSourceIsLost =
        source.reachable()
                && confirmed.filter(AcceptedFailover::isEmergency).isPresent()
                && group.activeSite().filter(source.cluster()::equals).isPresent()
            ? SiteLossOutlook.of(group).map(SiteLossOutlook::caveats).orElse(Map.of())
            : Map.of();
  }

  /**
   * @param result how preflight ended the dry run
   * @return empty if the request names no site of the deployment
   */
  public static Optional<DryRunForecast> of(
      FailoverRequest request,
      Preflight.Observed observed,
      FailoverState result,
      GroupObservation group) {
    Optional<Site> target = observed.target().flatMap(group::site);
    Optional<Site> source =
        target.flatMap(to ->
            group.sites().stream().filter(s -> !s.cluster().equals(to.cluster())).findFirst());
    Optional<AcceptedFailover> requested = accepted(result);
    boolean complete = requested.filter(accepted -> accepted.notRecovered().isEmpty()).isPresent();
    // The dry run has ended, so the second evaluation waits for nothing either.
    Pending expired = new Pending(observed.now().minusSeconds(1));
    Optional<AcceptedFailover> confirmed =
        complete || !request.isEmergency() || request.isForced()
            ? requested
            : accepted(Preflight.evaluate(expired, forced(request), observed)).or(() -> requested);
    return source.map(
        from -> new DryRunForecast(group, from, target.orElseThrow(), requested, confirmed));
  }

  private static FailoverRequest forced(FailoverRequest request) {
    FailoverSpec spec = request.spec();
    return new FailoverRequest(
        request.uid(),
        request.name(),
        request.origin(),
        request.originName(),
        request.requestedAt(),
        FailoverSpecBuilder.builder(spec)
            .force(true)
            .dryRun(true)
            .reprotect(null)
            .hold(null)
            .build(),
        request.restored());
  }

  private static Optional<AcceptedFailover> accepted(FailoverState state) {
    return state instanceof DryRunPassed(var accepted, _)
        ? Optional.of(accepted)
        : Optional.empty();
  }

  /**
   * The plan that includes the VMs that need confirmation. The reported data loss is that of this
   * plan, because the user confirms on the basis of it.
   */
  public Optional<AcceptedFailover> widestPlan() {
    return confirmed;
  }

  public Optional<Estimate> estimate() {
    return new TestHistory(group).estimate();
  }

  public List<MemberProgress> members() {
    return target.members().stream().map(this::member).toList();
  }

  private MemberProgress member(Member vm) {
    boolean arrived = hasArrived(vm);
    IdleVms resting = new IdleVms(group);
    boolean staysOff =
        arrived ? resting.isIntentionallyStopped(target, vm) : resting.wouldStayOff(source, vm);
    String outcome =
        arrived && (staysOff || vm.power() == Power.UP) ? Forecast.AT_TARGET : outcome(vm.name());
    Optional<String> skipped = whySkipped(requested, vm.name());
    return FailoverStatusMemberProgressBuilder.builder()
        .name(vm.name())
        .cluster(target.cluster().name())
        .state(skipped.isPresent() ? "LeftBehind" : vm.power() == Power.UP ? "Running" : "Stopped")
        .reason(whySkipped(confirmed, vm.name()).or(() -> skipped).orElse(null))
        .forecast(
            new Forecast(
                outcome,
                source.cluster().name(),
                staysOff ? true : null,
                arrived || staysOff || outcome.equals(Forecast.BLOCKED)
                    ? null
                    : Optional.ofNullable(warning(vm)).orElse(ifSourceIsLost.get(vm.name())),
                arrived ? null : disksLeftBehind(vm.name())))
        .build();
  }

  private @Nullable List<String> disksLeftBehind(String vm) {
    List<String> disks =
        source.member(vm).stream()
            .flatMap(member ->
                Stream.concat(member.unlistedDisks().stream(), member.localDiscs().stream()))
            .distinct()
            .sorted()
            .limit(MAX_DISKS)
            .toList();
    return disks.isEmpty() ? null : disks;
  }

  private boolean hasArrived(Member vm) {
    ClusterId site = target.cluster();
    return group.activeSite().filter(site::equals).isPresent()
        && !group.notRecoveredAt(site).contains(vm.name());
  }

  private String outcome(String vm) {
    if (takes(requested, vm)) {
      return Forecast.READY;
    }
    return takes(confirmed, vm) ? Forecast.NEEDS_CONFIRMATION : Forecast.BLOCKED;
  }

  private static boolean takes(Optional<AcceptedFailover> accepted, String vm) {
    return accepted.isPresent() && whySkipped(accepted, vm).isEmpty();
  }

  private static Optional<String> whySkipped(Optional<AcceptedFailover> accepted, String vm) {
    return accepted.stream()
        .flatMap(one -> one.notRecovered().stream())
        .filter(left -> left.vm().equals(vm))
        .map(NotRecovered::why)
        .findFirst();
  }

  /**
   * Warns about a start that the user may not expect. If the source's ProtectionGroup has not been
   * observed, a missing VM there means nothing.
   */
  private @Nullable String warning(Member vm) {
    if (source.object().isEmpty() || vm.vm().isEmpty()) {
      return null;
    }
    boolean deleted =
        source.member(vm.name()).stream()
            .flatMap(original -> original.vm().stream())
            .allMatch(original -> original.meta().deleting());
    if (deleted) {
      return "was deleted on %s but is still a member, so it will start on %s. To prevent this, remove it from the group first"
          .formatted(source.cluster(), target.cluster());
    }
    boolean stopped =
        group.activeSite().filter(source.cluster()::equals).isPresent()
            && group
                .specAt(source)
                .filter(spec -> "stopped".equals(spec.desiredState()))
                .isPresent();
    return stopped
        ? "is stopped on %s because the group has desiredState: stopped, but a failover will start it"
            .formatted(source.cluster())
        : null;
  }
}
