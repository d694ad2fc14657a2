package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DoubleRun;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what a group's objects have recorded about faults that one observation cannot show, such as
 * VMs that ran where they should not and have been stopped since.
 */
record StoredIncidents(GroupObservation observed) {

  Map<String, DoubleRun> doubleRuns() {
    Map<String, DoubleRun> runs = new TreeMap<>();
    BinaryOperator<DoubleRun> latest =
        BinaryOperator.maxBy(
            Comparator.comparing(DoubleRun::at).thenComparing(DoubleRun::restarted));
    statuses()
        .flatMap(StoredIncidents::members)
        .forEach(vm ->
            Optional.ofNullable(vm.ranAtBothSites())
                .ifPresent(run -> runs.merge(vm.name(), run, latest)));
    ofFormat9("RanAtBothSites")
        .forEach(old ->
            names(old)
                .forEach(vm ->
                    runs.merge(
                        vm,
                        new DoubleRun(
                            Objects.requireNonNullElse(old.lastTransitionTime(), observed.now()),
                            false),
                        latest)));
    doubleWriters().forEach(vm -> runs.putIfAbsent(vm, new DoubleRun(observed.now(), false)));
    return runs;
  }

  /** A VM that had not joined its group had no entry of its own, so only the finding names it. */
  Stream<String> doubleWriters() {
    return statuses()
        .flatMap(status -> Stream.ofNullable(status.findings()))
        .flatMap(List::stream)
        .filter(finding -> finding.reason().equals(EmergencyAftermath.SPLIT_BRAIN))
        .flatMap(finding ->
            finding.subjects().stream().filter(subject -> !subject.equals(finding.about())))
        .map(Finding.Subject::name);
  }

  /** The site by VM. */
  Map<String, String> ranElsewhere() {
    Map<String, String> sites = new TreeMap<>();
    statuses()
        .flatMap(StoredIncidents::members)
        .forEach(vm ->
            Optional.ofNullable(vm.ranElsewhereOn()).ifPresent(site -> sites.put(vm.name(), site)));
    ofFormat9("RanElsewhere")
        .flatMap(StoredIncidents::names)
        .map(entry -> entry.split(" on ", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> sites.put(parts[0], parts[1]));
    return sites;
  }

  Set<String> couldNotWrite() {
    return statuses()
        .flatMap(StoredIncidents::members)
        .filter(vm -> vm.availability() == Availability.CANNOT_WRITE)
        .map(MemberStatus::name)
        .collect(Collectors.toSet());
  }

  Optional<Condition> divergence() {
    return statuses()
        .flatMap(status -> ConditionType.SPLIT_BRAIN_SUSPECTED.in(status.conditions()).stream())
        .filter(old -> old.reason().equals("Diverged"))
        .findFirst();
  }

  /** Up to format 9, only the message of the condition named the VMs. */
  private Stream<Condition> ofFormat9(String reason) {
    return statuses()
        .filter(status -> status.findings() == null)
        .flatMap(status -> ConditionType.SPLIT_BRAIN_SUSPECTED.in(status.conditions()).stream())
        .filter(old -> old.reason().equals(reason));
  }

  private static Stream<String> names(Condition old) {
    return Stream.of(old.message().split(" ran (at both|although) ", 2)[0].split(", ", -1));
  }

  private Stream<ProtectionGroupStatus> statuses() {
    return Stream.concat(
        observed.sites().stream()
            .flatMap(site -> site.object().stream())
            .map(GroupObservation.Copy::status),
        observed.definition().flatMap(GroupObservation.Definition::onlyStatus).stream());
  }

  private static Stream<MemberStatus> members(ProtectionGroupStatus status) {
    return Optional.ofNullable(status.virtualMachines()).stream().flatMap(List::stream);
  }
}
