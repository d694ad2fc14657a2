package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Counts how often a VM was switched back to its group's {@code desiredState}. If a GitOps tool
 * switched the VM the other way each time, the VM would reboot for ever. So after {@value #LIMIT}
 * times Site Recovery no longer switches it.
 *
 * @param count the count starts again after a day without a switch
 * @param last when the VM was last switched back
 */
record PowerConflict(int count, Instant last) {

    static final int LIMIT = 3;

    private static final Duration FORGOTTEN = Duration.ofDays(1);

    private static final PowerConflict NONE = new PowerConflict(0, Instant.EPOCH);

    static PowerConflict of(Member member, Instant now) {
        return member.vm()
                .map(vm -> vm.meta().annotations().get(ApiGroups.SWITCHED_BACK))
                .map(PowerConflict::parse)
                .filter(conflict -> now.isBefore(conflict.last().plus(FORGOTTEN)))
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

    static Optional<Condition> condition(GroupObservation seen) {
        List<String> alone =
                seen.holder().flatMap(seen::site).map(Site::members).orElse(List.of()).stream()
                        .filter(member -> of(member, seen.now()).isLeftAlone())
                        .filter(member -> isOtherwise(seen, member))
                        .map(Member::name)
                        .toList();
        return alone.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        GroupConditions.condition(
                                "PowerContested",
                                "True",
                                "SwitchedBack",
                                ("another tool switches these VMs against the group's desiredState,"
                                                + " so they are left as they are: %s. Take runStrategy"
                                                + " and running out of what that tool applies, or set"
                                                + " vmPower: Owner")
                                        .formatted(String.join(", ", alone))));
    }

    private static boolean isOtherwise(GroupObservation seen, Member member) {
        // The object at the standby site always says stopped, even if it is the original.
        boolean stopped =
                seen.holder()
                        .flatMap(seen::site)
                        .flatMap(seen::specAt)
                        .filter(spec -> "stopped".equals(spec.desiredState()))
                        .isPresent();
        return PowerSwitch.isOff(member) != stopped;
    }
}
