package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus.DoubleRun;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reports VMs that ran at both sites at the same time.
 *
 * <p>If DRBD allowed two Primaries, both instances wrote to one disk, and the replicas still agree.
 * Nothing else shows the damage, so the condition stays until the VM is restarted, and the record
 * stays for good.
 */
record DoubleRuns(GroupObservation observed) {

  private static final String REASON = "RanAtBothSites";
  private static final String ADVICE =
      " ran at both sites at the same time, so the disks may be corrupted. Restart the VMs and check their file systems";

  /** The last double run of each VM that has had one. */
  Map<String, DoubleRun> all() {
    Map<String, DoubleRun> runs = new StoredIncidents(observed).doubleRuns();
    runs.replaceAll(
        (vm, run) -> new DoubleRun(run.at(), run.restarted() || wasRestarted(vm, run.at())));
    now()
        .forEach(vm ->
            runs.merge(
                vm,
                new DoubleRun(observed.now(), false),
                (old, fresh) -> old.restarted() ? fresh : old));
    return runs;
  }

  Optional<Condition> report() {
    List<String> vms =
        all().entrySet().stream()
            .filter(run -> !run.getValue().restarted())
            .map(Map.Entry::getKey)
            .toList();
    return vms.isEmpty()
        ? Optional.empty()
        : Optional.of(
            condition(
                EmergencyAftermath.SPLIT_BRAIN, "True", REASON, String.join(", ", vms) + ADVICE));
  }

  Set<String> now() {
    Set<String> vms = new TreeSet<>();
    new DoubleWriters(observed).all().forEach(writer -> vms.add(writer.vm()));
    active()
        .ifPresent(active ->
            observed.sites().stream()
                .filter(site -> !site.cluster().equals(active.cluster()))
                .filter(Site::known)
                .forEach(standby ->
                    standby.members().stream()
                        .filter(vm -> runsTwice(active, standby, vm))
                        .forEach(vm -> vms.add(vm.name()))));
    return vms;
  }

  /**
   * After a power cut, the API server still shows the old instance as running. An instance is real
   * if DRBD confirms it, or if it is younger than the one at the active site.
   */
  private boolean runsTwice(Site active, Site standby, Member there) {
    if (there.power() != Power.UP || there.takenBy().isPresent()) {
      return false;
    }
    return member(active, there.name())
        .filter(
            here -> here.power() == Power.UP && EmergencyAftermath.canWrite(observed, active, here))
        .filter(here ->
            EmergencyAftermath.canWrite(observed, standby, there)
                || startOf(standby, there).isAfter(startOf(active, here)))
        .isPresent();
  }

  private boolean wasRestarted(String vm, Instant since) {
    return active()
        .filter(site ->
            member(site, vm)
                .filter(here -> here.instance().isPresent() && !startOf(site, here).isAfter(since))
                .isEmpty())
        .isPresent();
  }

  private Optional<Site> active() {
    return observed.frozenBy().isPresent()
        ? Optional.empty()
        : observed.activeSite().flatMap(observed::site).filter(Site::known);
  }

  private static Optional<Member> member(Site site, String vm) {
    return site.members().stream().filter(member -> member.name().equals(vm)).findFirst();
  }

  private static Instant startOf(Site site, Member vm) {
    return site.creationOf(vm.instance().orElseThrow().meta());
  }
}
