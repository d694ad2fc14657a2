package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.group.power.StuckVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import io.siterecovery.model.ProtectionGroupStatusMemberStatusBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's status without the problems that routine work explains. It is never stored, and only
 * decides which warnings remain.
 *
 * <p>Dropping warnings by their reason would hide too much. A condition sums up all VMs and disks
 * under the reason of its first problem, so the warning about one VM's snapshot also stands for
 * whatever is wrong with the others. The conditions are therefore evaluated again.
 *
 * @param requested returns the preflight input for a failover to the given site
 */
record UnexcusedStatus(
    GroupObservation observed,
    Predicate<Problem> excused,
    ReadinessConditions readiness,
    Function<ClusterId, ObservedGroup> requested) {

  ProtectionGroupStatus of(ProtectionGroupStatus status, Health verdict) {
    Health health = verdict.afterwards();
    Map<String, Condition> conditions = new LinkedHashMap<>();
    Stream.concat(items(status.conditions()), conditions(health).stream())
        .forEach(condition -> conditions.put(condition.type(), condition));
    return ProtectionGroupStatusBuilder.builder(status)
        .replicationHealth(GroupReport.healthValue(health))
        .conditions(List.copyOf(conditions.values()))
        .virtualMachines(items(status.virtualMachines()).map(this::member).toList())
        .build();
  }

  private List<Condition> conditions(Health health) {
    List<Condition> conditions = new ArrayList<>();
    conditions.add(
        readiness.ready(
            to -> requested.apply(to).with(health, StuckVms.of(observed, to, excused))));
    conditions.addAll(new SiteLossConditions(observed).conditions(excused));
    ReachableCondition.condition(observed, excused).ifPresent(conditions::add);
    return conditions;
  }

  private MemberStatus member(MemberStatus vm) {
    return vm.availability() == Availability.UNKNOWN
            && excused.test(new Problem(Problem.Kind.UNCONFIRMED, new Problem.Vm(vm.name())))
        ? ProtectionGroupStatusMemberStatusBuilder.builder(vm)
            .availability(Availability.RUNNING)
            .build()
        : vm;
  }

  private static <T> Stream<T> items(@Nullable List<T> list) {
    return list == null ? Stream.empty() : list.stream();
  }
}
