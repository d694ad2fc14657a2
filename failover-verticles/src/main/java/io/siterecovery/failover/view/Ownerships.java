package io.siterecovery.failover.view;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Instance;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.GroupOwnershipSpecBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts ownerships to their stored form and back. */
public final class Ownerships {

  public static Ownership read(GroupOwnershipSpec stored) {
    return new Ownership(
        holder(stored.holder()),
        stored.epoch(),
        Optional.ofNullable(stored.operation())
            .map(uid -> new Lock(uid, Optional.ofNullable(stored.operationName()).orElse(""))),
        Optional.ofNullable(stored.instance()).map(i -> new Instance(i.id(), i.term())),
        Optional.ofNullable(stored.history()).orElse(List.of()).stream()
            .map(p -> new HistoryEntry(p.origin(), p.name(), p.uid()))
            .toList(),
        Optional.ofNullable(stored.meant()).map(Ownerships::parseDesiredState),
        Set.copyOf(Optional.ofNullable(stored.leftBehind()).orElse(List.of())),
        Optional.ofNullable(stored.fromSnapshots()).orElse(List.of()),
        Optional.ofNullable(stored.members()).map(Ownerships::byName));
  }

  private static Map<String, Set<String>> byName(List<GroupOwnershipSpec.Member> members) {
    Map<String, Set<String>> all = new HashMap<>();
    members.forEach(member -> all.put(member.name(), Set.copyOf(member.claims())));
    return all;
  }

  private static List<GroupOwnershipSpec.Member> members(Ownership ownership) {
    return ownership.recorded().entrySet().stream()
        .map(vm ->
            new GroupOwnershipSpec.Member(vm.getKey(), vm.getValue().stream().sorted().toList()))
        .toList();
  }

  public static GroupOwnershipSpec write(GroupId group, Ownership ownership) {
    return GroupOwnershipSpecBuilder.builder()
        .namespace(group.namespace())
        .group(group.name())
        .holder(
            switch (ownership.owner()) {
              case Owner.At(var at) -> new GroupOwnershipSpec.Holder(at.name(), null, null);
              case Owner.Moving(var from, var to) ->
                  new GroupOwnershipSpec.Holder(
                      null, new GroupOwnershipSpec.Moving(from.name(), to.name()), null);
              case Owner.Unclaimed() -> new GroupOwnershipSpec.Holder(null, null, true);
            })
        .epoch(ownership.epoch())
        .operation(ownership.lock().map(Lock::uid).orElse(null))
        .operationName(ownership.lock().map(Lock::failover).orElse(null))
        .instance(
            ownership
                .instance()
                .map(i -> new GroupOwnershipSpec.Instance(i.id(), i.term()))
                .orElse(null))
        .history(
            ownership.history().isEmpty()
                ? null
                : ownership.history().stream()
                    .map(p -> new GroupOwnershipSpec.Past(p.origin(), p.name(), p.uid()))
                    .toList())
        .meant(ownership.pendingState().map(Ownerships::desiredStateValue).orElse(null))
        .leftBehind(
            ownership.notRecovered().isEmpty()
                ? null
                : ownership.notRecovered().stream().sorted().toList())
        .fromSnapshots(ownership.fromSnapshots().isEmpty() ? null : ownership.fromSnapshots())
        .members(ownership.members().isEmpty() ? null : members(ownership))
        .build();
  }

  private static DesiredPower parseDesiredState(String value) {
    return value.equals("stopped") ? DesiredPower.STOPPED : DesiredPower.RUNNING;
  }

  private static String desiredStateValue(DesiredPower pendingDesiredState) {
    return switch (pendingDesiredState) {
      case RUNNING -> "running";
      case STOPPED -> "stopped";
    };
  }

  private static Owner holder(GroupOwnershipSpec.Holder stored) {
    if (stored.at() != null) {
      return new Owner.At(new ClusterId(stored.at()));
    }
    if (stored.moving() != null) {
      return new Owner.Moving(
          new ClusterId(stored.moving().from()), new ClusterId(stored.moving().to()));
    }
    return new Owner.Unclaimed();
  }

  private Ownerships() {}
}
