package io.siterecovery.failover.core.status;

import io.siterecovery.events.drbd.DrbdVersions;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.status.HealthChecks.Links;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The status of a site, with the results of its health checks. Pure.
 *
 * @param confirmed whether the most recently failed health check has been failing for {@link
 *     #TO_CONFIRM}; until then the status is only suspected
 * @param since when the status began, as far as the health checks show
 * @param reportedFrom the status is reported from this time on, and the previous one until then. If
 *     the site's API server is reachable, reports of node agents at either site may only be late,
 *     so their absence counts only if it lasts
 * @param healthChecks the result of each health check, as text that changes only with the check's
 *     state
 * @param readError why the control plane cannot read all objects of the site, although its API
 *     server is reachable; empty if it can. Until then no VM is started or stopped there
 * @param outage why the site cannot be observed, if the cause is not at the site
 * @param warnings risks that do not affect the status
 * @param checking the site has just stopped answering, so DRBD may not have noticed its loss.
 *     Decisions use {@code health} as it is, but users are not told that VMs still run
 */
public record Diagnosis(
    ClusterId site,
    SiteHealth health,
    boolean confirmed,
    Instant since,
    Instant reportedFrom,
    List<String> healthChecks,
    String readError,
    Optional<Outage> outage,
    List<String> warnings,
    boolean checking) {
  public static final Duration TO_CONFIRM = Duration.ofSeconds(3);

  static final String NEVER_REPORTED = "no report from any node agent";

  /** With its default timeouts, DRBD reports a dead peer as connected for about half as long. */
  private static final Duration TO_NOTICE = Duration.ofSeconds(20);

  public Diagnosis {
    healthChecks = List.copyOf(healthChecks);
    warnings = List.copyOf(warnings);
  }

  public Diagnosis(
      ClusterId site,
      SiteHealth health,
      boolean confirmed,
      Instant since,
      Instant reportedFrom,
      List<String> healthChecks) {
    this(
        site,
        health,
        confirmed,
        since,
        reportedFrom,
        healthChecks,
        "",
        Optional.empty(),
        List.of(),
        false);
  }

  /**
   * @param other health checks of the deployment's other site: if neither site is reachable, the
   *     control plane itself may be cut off
   */
  public static Diagnosis of(HealthChecks checks, HealthChecks other, Instant now) {
    boolean agentsReporting = agentsReporting(checks, now);
    SiteHealth apparent = health(checks, agentsReporting, other, agentsReporting(other, now));
    Optional<Outage> outage = checks.outage().filter(o -> explains(o, apparent, agentsReporting));
    Instant since = lastCheckFailure(checks, agentsReporting).orElse(checks.api().since());
    return new Diagnosis(
        checks.site(),
        outage.isPresent() ? SiteHealth.UNKNOWN : apparent,
        !since.plus(TO_CONFIRM).isAfter(now),
        since,
        reportedFrom(checks, agentsReporting).orElse(since),
        healthChecks(checks, agentsReporting, outage),
        checks.api().readError(),
        outage,
        warnings(checks.modules()),
        outage.isEmpty()
            && apparent != SiteHealth.SITE_DOWN
            && hasJustBecomeUnreachable(checks, now));
  }

  private static List<String> warnings(HealthChecks.Modules modules) {
    List<String> warnings = new ArrayList<>();
    DrbdVersions.warning(modules.versions()).ifPresent(warnings::add);
    if (!modules.inOtherNetwork().isEmpty()) {
      warnings.add(
          "node agents cannot repair a split brain on %s, because DRBD uses another network namespace there. Run the agents, and the pods that set DRBD up, with hostNetwork: true"
              .formatted(
                  UserText.names(
                      modules.inOtherNetwork().stream().sorted().toList(), node -> node)));
    }
    return List.copyOf(warnings);
  }

  private static boolean hasJustBecomeUnreachable(HealthChecks checks, Instant now) {
    Instant since = checks.api().since();
    return !checks.api().reachable()
        && now.isBefore(since.plus(TO_NOTICE))
        && checks.agents().filter(since.plus(TO_CONFIRM)::isBefore).isEmpty();
  }

  /**
   * Kafka is working if any agents are reporting, including those that show the other site as down.
   */
  private static boolean explains(Outage outage, SiteHealth apparent, boolean agentsReporting) {
    return switch (outage) {
      case Outage.Credential _ -> true;
      case Outage.Kafka _ ->
          !agentsReporting
              && (apparent == SiteHealth.AGENTS_DOWN || apparent == SiteHealth.UNKNOWN);
    };
  }

  private static Optional<Instant> reportedFrom(HealthChecks checks, boolean agentsReporting) {
    return Stream.of(
            agentsReporting ? Optional.<Instant>empty() : checks.agents(),
            checks.links() instanceof Links.Unknown(var reportedAt)
                ? reportedAt
                : Optional.<Instant>empty())
        .flatMap(Optional::stream)
        .filter(_ -> checks.api().reachable())
        .max(Instant::compareTo)
        .map(at -> Freshness.PROOF.until(at).plus(TO_CONFIRM));
  }

  /** The next time at which the status may change without a new report. */
  public static Optional<Instant> requeueAt(HealthChecks checks, Instant now) {
    return Stream.of(
            checks.agents().map(Freshness.PROOF::until),
            lastCheckFailure(checks, agentsReporting(checks, now)).map(at -> at.plus(TO_CONFIRM)))
        .flatMap(Optional::stream)
        .filter(at -> at.isAfter(now))
        .min(Instant::compareTo);
  }

  private static boolean agentsReporting(HealthChecks checks, Instant now) {
    return checks.agents().filter(at -> Freshness.PROOF.isAlive(at, now)).isPresent();
  }

  private static SiteHealth health(
      HealthChecks checks, boolean agentsReporting, HealthChecks other, boolean otherReporting) {
    if (checks.api().reachable()) {
      if (!agentsReporting) {
        return SiteHealth.AGENTS_DOWN;
      }
      if (checks.modules().noneUsable() && !(checks.links() instanceof Links.Connected)) {
        return SiteHealth.NO_DRBD;
      }
      return checks.links() instanceof Links.Cut && other.api().reachable()
          ? SiteHealth.LINK_DOWN
          : SiteHealth.HEALTHY;
    }
    // If neither site is reachable, it is more likely that the control plane is cut off than
    // that both sites are down.
    if (!other.api().reachable() && !otherReporting) {
      return SiteHealth.UNKNOWN;
    }
    return switch (checks.links()) {
      case Links.Connected(boolean primary) when primary -> SiteHealth.API_ONLY_DOWN;
      case Links.Cut _ when !agentsReporting -> SiteHealth.SITE_DOWN;
      case Links.Connected _, Links.Cut _, Links.Unknown _ -> SiteHealth.UNKNOWN;
    };
  }

  private static Optional<Instant> lastCheckFailure(HealthChecks checks, boolean agentsReporting) {
    Optional<Instant> api =
        checks.api().reachable() ? Optional.empty() : Optional.of(checks.api().since());
    Optional<Instant> agents = agentsReporting ? Optional.empty() : checks.agents();
    Optional<Instant> links =
        checks.links() instanceof Links.Cut(Instant since) ? Optional.of(since) : Optional.empty();
    return Stream.of(api, agents, links).flatMap(Optional::stream).max(Instant::compareTo);
  }

  /** Times in messages have whole seconds. */
  private static Instant shown(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS);
  }

  private static List<String> healthChecks(
      HealthChecks checks, boolean agentsReporting, Optional<Outage> outage) {
    // The result of the probes arrives through Kafka, too.
    boolean stale =
        outage.filter(o -> o instanceof Outage.Kafka kafka && !kafka.ended()).isPresent();
    String api =
        stale
            ? "the state of the API server is unknown"
            : checks.api().reachable()
                ? "API server reachable"
                : "API server unreachable since " + shown(checks.api().since());
    String agents =
        agentsReporting
            ? "node agents reporting" + withoutDrbd(checks)
            : checks
                .agents()
                .map(at -> "node agents not reporting since " + shown(at))
                .orElse(NEVER_REPORTED);
    return List.of(
        outage.filter(Outage.Credential.class::isInstance).map(Outage::description).orElse(api),
        outage.filter(Outage.Kafka.class::isInstance).map(Outage::description).orElse(agents),
        switch (checks.links()) {
          case Links.Connected(boolean primary) ->
              primary ? "DRBD connected, with a Primary at the site" : "DRBD connected";
          case Links.Cut _ -> "DRBD disconnected";
          case Links.Unknown _ -> "DRBD connection state unknown";
        });
  }

  private static String withoutDrbd(HealthChecks checks) {
    List<String> faults = new ArrayList<>();
    if (!checks.modules().missing().isEmpty()) {
      faults.add("the DRBD kernel module is not loaded on " + names(checks.modules().missing()));
    }
    if (!checks.modules().old().isEmpty()) {
      faults.add("DRBD 8.4 is loaded instead of DRBD 9 on " + names(checks.modules().old()));
    }
    return faults.isEmpty() ? "" : ", but " + String.join(" and ", faults);
  }

  private static String names(Set<String> nodes) {
    return String.join(", ", nodes.stream().sorted().toList());
  }

  public Diagnosis withWarning(String warning) {
    List<String> all = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
    return new Diagnosis(
        site,
        health,
        confirmed,
        since,
        reportedFrom,
        healthChecks,
        readError,
        outage,
        all,
        checking);
  }

  /** Whether the site is confirmed to be down. */
  public boolean isLost() {
    return confirmed && health == SiteHealth.SITE_DOWN;
  }

  /** For example "cluster1 is down: API server unreachable since …; node agents …; …". */
  public String described() {
    return health.describe(site.name())
        + (confirmed || health == SiteHealth.HEALTHY ? "" : " (suspected)")
        + ": "
        + String.join("; ", healthChecks);
  }
}
