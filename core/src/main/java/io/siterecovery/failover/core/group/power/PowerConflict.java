package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Counts how often a VM's power state was reset to the group's {@code desiredState}. A tool that
 * reverts every reset would keep the VM rebooting, so after {@value #LIMIT} resets each further one
 * waits twice as long, as Kubernetes does with a container that keeps crashing.
 *
 * @param count restarts from zero after a day without a reset
 * @param last time of the last reset
 */
public record PowerConflict(int count, Instant last) {

  public static final int LIMIT = 3;

  private static final Duration FIRST_DELAY = Duration.ofSeconds(10);
  private static final Duration MAX_DELAY = Duration.ofHours(1);
  private static final Duration RESET_AFTER = Duration.ofDays(1);

  private static final PowerConflict NONE = new PowerConflict(0, Instant.EPOCH);

  static PowerConflict of(Member member, Instant now) {
    return member
        .vm()
        .map(vm -> vm.meta().annotations().get(ApiGroups.SWITCHED_BACK))
        .map(PowerConflict::parse)
        .filter(conflict -> now.isBefore(conflict.last().plus(RESET_AFTER)))
        .orElse(NONE);
  }

  private static PowerConflict parse(String text) {
    String[] parts = text.split("/", 2);
    try {
      return parts.length == 2
          ? new PowerConflict(Integer.parseInt(parts[0]), Instant.parse(parts[1]))
          : NONE;
    } catch (NumberFormatException | DateTimeException notOurs) {
      return NONE;
    }
  }

  /** The earliest time for the next reset. */
  Instant due() {
    if (count < LIMIT) {
      return Instant.EPOCH;
    }
    Duration delay = FIRST_DELAY.multipliedBy(1L << Math.min(count - LIMIT, Short.SIZE));
    return last.plus(Collections.min(List.of(delay, MAX_DELAY)));
  }

  /** When the next of the group's delayed resets is due. */
  public static Optional<Instant> nextDue(GroupObservation observed) {
    return members(observed)
        .map(member -> of(member, observed.now()).due())
        .filter(observed.now()::isBefore)
        .min(Comparator.naturalOrder());
  }

  private static Stream<Member> members(GroupObservation observed) {
    return observed.activeSite().flatMap(observed::site).stream()
        .flatMap(site -> site.members().stream());
  }

  /** The annotation for the write that switches the VM back once more. */
  String next(Instant now) {
    return (count + 1) + "/" + now;
  }

  public static Optional<Condition> condition(GroupObservation observed) {
    List<String> alone =
        members(observed)
            .filter(member -> of(member, observed.now()).count() >= LIMIT)
            .filter(member -> differsFromDesiredState(observed, member))
            .map(Member::name)
            .toList();
    return alone.isEmpty()
        ? Optional.empty()
        : Optional.of(
            GroupConditions.condition(
                "PowerContested",
                "True",
                "SwitchedBack",
                ("another tool keeps overriding the group's desiredState for these VMs,"
                        + " so their power state is restored only after a delay, which grows to an hour: %s. Remove runStrategy"
                        + " and running from the manifests that tool applies, or set"
                        + " vmPower: Owner")
                    .formatted(String.join(", ", alone))));
  }

  private static boolean differsFromDesiredState(GroupObservation observed, Member member) {
    // The object at the standby site is always stopped, even if it is the original.
    boolean stopped =
        observed
            .activeSite()
            .flatMap(observed::site)
            .flatMap(observed::specAt)
            .filter(spec -> "stopped".equals(spec.desiredState()))
            .isPresent();
    return PowerSwitch.isOff(member) != stopped;
  }
}
