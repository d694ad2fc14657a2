package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import io.siterecovery.model.ProtectionZoneStatusSiteStatusBuilder;
import io.siterecovery.model.ZoneConditions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the status of a ProtectionZone from the diagnoses of the deployment's sites. Suspected
 * statuses are omitted, because most are transient and each would cause a write.
 */
public final class ZoneReport {

  static final String CONDITION = ConditionType.SITES_HEALTHY.type();
  static final String NAMESPACES_RELEASED = "NamespacesGivenBack";

  /** The new status; equal to the present one if nothing has changed. */
  public static ProtectionZoneStatus of(
      ProtectionZoneStatus before,
      Map<ClusterId, Optional<Diagnosis>> diagnoses,
      long generation,
      Instant now) {
    List<SiteStatus> sites = new ArrayList<>();
    diagnoses.forEach(
        (site, diagnosis) -> siteStatus(before, site, diagnosis, now).ifPresent(sites::add));
    List<Condition> conditions =
        new ArrayList<>(before.conditions() == null ? List.of() : before.conditions());
    Optional<Condition> old =
        conditions.stream().filter(c -> c.type().equals(CONDITION)).findFirst();
    conditions.removeIf(c -> c.type().equals(CONDITION));
    if (!sites.isEmpty()) {
      conditions.add(condition(sites, generation, old, now));
    }
    return ProtectionZoneStatusBuilder.builder()
        .observedGeneration(generation)
        .phase(before.phase())
        .sites(sites.isEmpty() ? null : sites)
        .limits(before.limits())
        .conditions(conditions.isEmpty() ? null : conditions)
        .namespaces(before.namespaces())
        .verdicts(sites.isEmpty() ? null : verdicts(sites))
        .dataAtRisk(before.dataAtRisk())
        .build();
  }

  /**
   * Adds the reasons why the deployment cannot release namespaces that its ProtectionZone no longer
   * lists.
   */
  public static ProtectionZoneStatus withNamespaceRelease(
      ProtectionZoneStatus status, Collection<String> blockers, long generation, Instant now) {
    List<Condition> conditions =
        new ArrayList<>(Objects.requireNonNullElse(status.conditions(), List.of()));
    Optional<Condition> old =
        conditions.stream().filter(c -> c.type().equals(NAMESPACES_RELEASED)).findFirst();
    if (old.isEmpty() && blockers.isEmpty()) {
      return status;
    }
    conditions.removeIf(c -> c.type().equals(NAMESPACES_RELEASED));
    if (!blockers.isEmpty()) {
      conditions.add(
          new Condition(
              NAMESPACES_RELEASED,
              "False",
              "InUse",
              "some namespaces are no longer in spec.namespaces, but cannot be"
                  + " released yet: "
                  + String.join("; ", blockers),
              old.map(Condition::lastTransitionTime).orElse(now),
              generation));
    }
    return with(status, conditions);
  }

  private static ProtectionZoneStatus with(
      ProtectionZoneStatus status, List<Condition> conditions) {
    return ProtectionZoneStatusBuilder.builder(status)
        .conditions(conditions.isEmpty() ? null : conditions)
        .findings(null)
        .reportedAt(null)
        .build();
  }

  /**
   * Adds a condition for each outage, and removes those of outages that are over. The condition of
   * a site without a confirmed diagnosis stays as it is.
   *
   * @param diagnoses the primary site first
   */
  public static ProtectionZoneStatus withOutages(
      ProtectionZoneStatus status,
      List<Optional<Diagnosis>> diagnoses,
      String deployment,
      long generation,
      Instant now) {
    Map<String, Optional<Outage>> outages = new LinkedHashMap<>();
    for (int i = 0; i < diagnoses.size(); i++) {
      String credential = ZoneConditions.CREDENTIALS.get(i);
      diagnoses
          .get(i)
          .filter(d -> d.confirmed() || d.outage().isEmpty())
          .map(Diagnosis::outage)
          .ifPresent(outage -> {
            outages.put(credential, outage.filter(Outage.Credential.class::isInstance));
            outages.merge(
                ZoneConditions.KAFKA,
                outage.filter(Outage.Kafka.class::isInstance),
                (one, other) -> one.or(() -> other));
          });
    }
    List<Condition> conditions =
        new ArrayList<>(Objects.requireNonNullElse(status.conditions(), List.of()));
    outages.forEach((type, outage) -> {
      Optional<Condition> old = conditions.stream().filter(c -> c.type().equals(type)).findFirst();
      old.ifPresent(conditions::remove);
      outage
          .map(o ->
              new Condition(
                  type,
                  "False",
                  reason(o),
                  Message.of(o.cause(deployment)).text(),
                  old.map(Condition::lastTransitionTime).orElse(now),
                  generation))
          .ifPresent(conditions::add);
    });
    return with(status, conditions);
  }

  private static String reason(Outage outage) {
    return switch (outage) {
      case Outage.Credential _ -> "Rejected";
      case Outage.Kafka kafka ->
          kafka.ended() ? ZoneConditions.RECONNECTING : ZoneConditions.UNREACHABLE;
    };
  }

  private static String verdicts(Collection<SiteStatus> sites) {
    return sites.stream().allMatch(s -> s.verdict().equals(SiteHealth.HEALTHY.value()))
        ? SiteHealth.HEALTHY.value()
        : sites.stream().map(s -> s.name() + " " + s.verdict()).collect(Collectors.joining(", "));
  }

  /** Sites whose status has changed. */
  public static List<SiteStatus> changedSites(
      ProtectionZoneStatus before, ProtectionZoneStatus after) {
    return sites(after)
        .filter(site ->
            sites(before)
                .noneMatch(
                    old -> old.name().equals(site.name()) && old.verdict().equals(site.verdict())))
        .toList();
  }

  private static Optional<SiteStatus> siteStatus(
      ProtectionZoneStatus before, ClusterId site, Optional<Diagnosis> diagnosis, Instant at) {
    Optional<SiteStatus> old = sites(before).filter(s -> s.name().equals(site.name())).findFirst();
    if (diagnosis.isEmpty()) {
      return old;
    }
    Diagnosis now = diagnosis.get();
    if (now.health() != SiteHealth.HEALTHY && !now.confirmed()) {
      return old;
    }
    Instant since = old.map(previous -> since(previous, now, at)).orElse(now.since());
    return Optional.of(
        ProtectionZoneStatusSiteStatusBuilder.builder()
            .name(site.name())
            .verdict(verdict(now))
            .since(since)
            .witnesses(now.healthChecks())
            .warnings(now.warnings().isEmpty() ? null : now.warnings())
            .checking(now.checking() ? true : null)
            .build());
  }

  private static String verdict(Diagnosis diagnosis) {
    return (diagnosis.checking() ? SiteHealth.UNKNOWN : diagnosis.health()).value();
  }

  /**
   * When the site entered its current status. The health checks only record when something was
   * lost, so after a recovery or a reclassification their timestamp belongs to an earlier status.
   */
  private static Instant since(SiteStatus previous, Diagnosis current, Instant now) {
    Instant before = previous.since();
    if (before == null) {
      return current.since();
    }
    if (previous.verdict().equals(verdict(current))) {
      return before;
    }
    return current.since().isAfter(before) ? current.since() : now;
  }

  private static Condition condition(
      List<SiteStatus> sites, long generation, Optional<Condition> old, Instant now) {
    Collection<SiteStatus> unhealthy =
        sites.stream().filter(s -> !s.verdict().equals(SiteHealth.HEALTHY.value())).toList();
    String status = unhealthy.isEmpty() ? "True" : "False";
    Instant since =
        old.filter(c -> c.status().equals(status)).map(Condition::lastTransitionTime).orElse(now);
    return new Condition(
        CONDITION,
        status,
        unhealthy.stream().map(SiteStatus::verdict).findFirst().orElse(SiteHealth.HEALTHY.value()),
        unhealthy.stream().map(ZoneReport::described).collect(Collectors.joining(". ")),
        since,
        generation);
  }

  /** For example "cluster1 is down: API server unreachable since …; node agents …". */
  public static String described(SiteStatus site) {
    return SiteHealth.parse(site.verdict()).describe(site.name())
        + ": "
        + String.join("; ", Objects.requireNonNullElse(site.witnesses(), List.<String>of()));
  }

  private static Stream<SiteStatus> sites(ProtectionZoneStatus status) {
    return status.sites() == null ? Stream.of() : status.sites().stream();
  }

  private ZoneReport() {}
}
