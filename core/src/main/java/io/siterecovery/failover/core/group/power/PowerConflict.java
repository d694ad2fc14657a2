package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Counts how often a VM's power state was reset to the group's {@code desiredState}. A GitOps tool
 * that reverts every reset would reboot the VM forever, so Site Recovery gives up after {@value
 * #LIMIT} attempts.
 *
 * @param count restarts from zero after a day without a reset
 * @param last time of the last reset
 */
public record PowerConflict(int count, Instant last) {

  public static final int LIMIT = 3;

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

  boolean isLeftAlone() {
    return count >= LIMIT;
  }

  /** The annotation for the write that switches the VM back once more. */
  String next(Instant now) {
    return (count + 1) + "/" + now;
  }

  public static Optional<Condition> condition(GroupObservation observed) {
    List<String> alone =
        observed.activeSite().flatMap(observed::site).map(Site::members).orElse(List.of()).stream()
            .filter(member -> of(member, observed.now()).isLeftAlone())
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
                        + " so their power state is no longer enforced: %s. Remove runStrategy"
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
