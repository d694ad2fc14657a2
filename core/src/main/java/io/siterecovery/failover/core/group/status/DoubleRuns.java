package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.model.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reports VMs that ran at both sites at the same time.
 *
 * <p>If DRBD allowed two Primaries, both instances wrote to one disk, and the replicas still agree.
 * Nothing else shows the damage, so the report stays until the VM is restarted.
 */
record DoubleRuns(GroupObservation seen) {

    private static final String REASON = "RanAtBothSites";
    private static final String PREDICATE = " ran at both sites at the same time";
    private static final String ADVICE =
            PREDICATE
                    + ", so the disks may be corrupted. Restart the VMs and check their file systems";

    /**
     * @param before the group's present conditions of type {@code SplitBrainSuspected}
     */
    Optional<Condition> report(List<Condition> before) {
        Set<String> vms = now();
        before.stream()
                .filter(old -> old.reason().equals(REASON))
                .forEach(
                        old ->
                                Stream.of(old.message().split(PREDICATE, 2)[0].split(", ", -1))
                                        .filter(vm -> !wasRestarted(vm, old))
                                        .forEach(vms::add));
        return vms.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        condition(
                                EmergencyAftermath.SPLIT_BRAIN,
                                "True",
                                REASON,
                                String.join(", ", vms) + ADVICE));
    }

    Set<String> now() {
        Set<String> vms = new TreeSet<>();
        active().ifPresent(
                        active ->
                                seen.sites().stream()
                                        .filter(site -> !site.cluster().equals(active.cluster()))
                                        .filter(Site::known)
                                        .forEach(
                                                standby ->
                                                        standby.members().stream()
                                                                .filter(
                                                                        vm ->
                                                                                runsTwice(
                                                                                        active,
                                                                                        standby,
                                                                                        vm))
                                                                .forEach(
                                                                        vm -> vms.add(vm.name()))));
        return vms;
    }

    /**
     * After a power cut, the API server still shows the old instance as running. An instance is
     * real if DRBD confirms it, or if it is younger than the one at the active site.
     */
    private boolean runsTwice(Site active, Site standby, Member there) {
        if (there.power() != Power.UP || there.takenBy().isPresent()) {
            return false;
        }
        return member(active, there.name())
                .filter(
                        here ->
                                here.power() == Power.UP
                                        && EmergencyAftermath.canWrite(seen, active, here))
                .filter(
                        here ->
                                EmergencyAftermath.canWrite(seen, standby, there)
                                        || startOf(there).isAfter(startOf(here)))
                .isPresent();
    }

    private boolean wasRestarted(String vm, Condition reported) {
        Instant since = Objects.requireNonNullElse(reported.lastTransitionTime(), seen.now());
        return active().filter(
                        site ->
                                member(site, vm)
                                        .filter(
                                                here ->
                                                        here.instance().isPresent()
                                                                && !startOf(here).isAfter(since))
                                        .isEmpty())
                .isPresent();
    }

    private Optional<Site> active() {
        return seen.frozenBy().isPresent()
                ? Optional.empty()
                : seen.activeSite().flatMap(seen::site).filter(Site::known);
    }

    private static Optional<Member> member(Site site, String vm) {
        return site.members().stream().filter(member -> member.name().equals(vm)).findFirst();
    }

    private static Instant startOf(Member vm) {
        return vm.instance().orElseThrow().meta().createdAt();
    }
}
