package io.siterecovery.tenants.core;

import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import io.siterecovery.model.ZoneConditions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a deployment in the status of its ProtectionZone: a phase and four conditions.
 */
public final class ZoneProgress {

  public static final String OBSERVING = "Observing";
  public static final String ACTIVE = "Active";
  public static final String REMOVING = "Removing";

  public static final String PROVISIONED = "Provisioned";
  public static final String PREFLIGHT = "PreflightPassed";
  public static final String REMOVABLE = "Removable";

  /** The reason of the Kafka condition when the tenant-manager writes it. */
  public static final String NO_BROKER = "NoBroker";

  /** Present only if one of the deployment's Kafka users has been missing at some point. */
  public static final String USERS = "KafkaUsersExist";

  /**
   * An observed condition.
   *
   * @param holds whether its status is True
   * @param message what was observed, what it prevents and what to do
   */
  public record Observed(String type, boolean holds, String reason, String message) {}

  /**
   * A Kafka user that cannot log in.
   *
   * @param name empty if the Secret has no user yet
   * @param hasPassword false: it has a client certificate
   */
  public record MissingUser(String secret, String name, boolean hasPassword) {

    @Override
    public String toString() {
      return name.isEmpty() ? secret : name + " (Secret " + secret + ")";
    }
  }

  /** The condition about Kafka users. */
  public static Observed users(List<MissingUser> missing) {
    if (missing.isEmpty()) {
      return new Observed(USERS, true, "Exist", "all Kafka users can log in");
    }
    String names = missing.stream().map(MissingUser::toString).collect(Collectors.joining(", "));
    return new Observed(
        USERS,
        false,
        "CreateThem",
        missing.stream().allMatch(MissingUser::hasPassword)
            ? "Kafka does not allow Site Recovery to create users. Create the following users with the passwords in their Secrets, or store your own credentials in those Secrets: "
                + names
            : "Site Recovery cannot issue Kafka client certificates. Add the user.crt and user.key of a valid Kafka user to each of these Secrets: "
                + names);
  }

  public static boolean has(ProtectionZoneStatus status, String type) {
    return status.conditions() != null
        && status.conditions().stream().anyMatch(c -> c.type().equals(type));
  }

  /** The new status; equal to the previous one if nothing changed. */
  public static ProtectionZoneStatus with(
      ProtectionZoneStatus before,
      String phase,
      List<Observed> observed,
      long generation,
      Instant now) {
    List<Condition> conditions =
        new ArrayList<>(before.conditions() == null ? List.of() : before.conditions());
    for (Observed one : observed) {
      Optional<Condition> old =
          conditions.stream().filter(c -> c.type().equals(one.type())).findFirst();
      conditions.removeIf(c -> c.type().equals(one.type()));
      conditions.add(condition(one, old, generation, now));
    }
    conditions.sort(Comparator.comparing(Condition::type));
    return with(before, phase, conditions);
  }

  /** Adds or removes our Kafka condition. One written by the control plane is left unchanged. */
  public static ProtectionZoneStatus withKafka(
      ProtectionZoneStatus before, boolean reachable, Instant now) {
    List<Condition> conditions =
        new ArrayList<>(Objects.requireNonNullElse(before.conditions(), List.of()));
    if (reachable) {
      conditions.removeIf(c -> c.reason().equals(NO_BROKER));
    } else if (!has(before, ZoneConditions.KAFKA)) {
      conditions.add(
          new Condition(
              ZoneConditions.KAFKA,
              "False",
              NO_BROKER,
              "Kafka is unavailable (the tenant-manager cannot reach any broker), so VM states may be outdated and node agents cannot report\nNext: restore Kafka; its data is not needed. See: pgctl explain kafka",
              now,
              before.observedGeneration()));
    }
    return with(before, before.phase(), conditions);
  }

  private static ProtectionZoneStatus with(
      ProtectionZoneStatus before, @Nullable String phase, List<Condition> conditions) {
    return ProtectionZoneStatusBuilder.builder(before).phase(phase).conditions(conditions).build();
  }

  /**
   * The phase after a preflight. An Active deployment stays Active, because later failures are
   * reported in the site status.
   */
  public static String phase(ProtectionZoneStatus before, boolean passed) {
    return passed || ACTIVE.equals(before.phase()) ? ACTIVE : OBSERVING;
  }

  /** Whether the deployment is Active and its last preflight passed. */
  public static boolean isSettled(ProtectionZoneStatus status) {
    List<Condition> conditions =
        Objects.requireNonNullElse(status.conditions(), List.<Condition>of());
    return ACTIVE.equals(status.phase())
        && conditions.stream()
            .noneMatch(c -> c.type().equals(PREFLIGHT) && c.status().equals("False"));
  }

  /** What the control plane reports about a credential that a site rejects. */
  public static Optional<String> rejectedCredential(ProtectionZoneStatus status) {
    return Objects.requireNonNullElse(status.conditions(), List.<Condition>of()).stream()
        .filter(c -> ZoneConditions.CREDENTIALS.contains(c.type()) && c.status().equals("False"))
        .map(c -> c.message().lines().findFirst().orElse(""))
        .findFirst();
  }

  private static Condition condition(
      Observed observed, Optional<Condition> old, long generation, Instant now) {
    String status = observed.holds() ? "True" : "False";
    Instant since =
        old.filter(c -> c.status().equals(status)).map(Condition::lastTransitionTime).orElse(now);
    return new Condition(
        observed.type(), status, observed.reason(), observed.message(), since, generation);
  }

  private ZoneProgress() {}
}
