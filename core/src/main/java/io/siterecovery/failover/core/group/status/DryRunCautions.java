package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.loss.DiskTimes;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds to the forecast of a dry run what does not refuse the failover, but must not pass for a
 * success. pgctl and the console show the forecast, and not the Failover's message.
 *
 * @param storage as it was read for the dry run
 */
public record DryRunCautions(GroupObservation group, ClusterId target, Storage storage) {

  /** The limit of the schema, less room for the mark of a truncated text. */
  private static final int MAX_WARNING = 1000;

  private static final Set<String> MOVING = Set.of(Forecast.READY, Forecast.NEEDS_CONFIRMATION);

  /** What concerns the whole group is said once, with the first VM that fails over. */
  public List<MemberProgress> addTo(List<MemberProgress> members, List<DiskTimes> mismatches) {
    StartCheck check = new GroupFit(group).check(target, Usage.UNREAD.withStorage(storage));
    List<String> ofGroup = new ArrayList<>();
    check
        .storageRemarks()
        .forEach(r -> ofGroup.add("may not start on %s: %s".formatted(target, r)));
    group
        .restrictions()
        .refusesMembers()
        .ifPresent(why -> ofGroup.add("fails over, but not every listed VM does: " + why));
    List<MemberProgress> all = new ArrayList<>();
    for (MemberProgress vm : members) {
      Forecast forecast = vm.forecast();
      if (forecast == null || !MOVING.contains(forecast.outcome())) {
        all.add(vm);
        continue;
      }
      List<String> warnings =
          Stream.of(
                  mismatches.stream()
                      .filter(one -> one.vm().equals(vm.name()))
                      .map(DiskTimes::finding),
                  Stream.ofNullable(forecast.warning()),
                  unattached(check, vm.name()),
                  ofGroup.stream())
              .flatMap(texts -> texts)
              .distinct()
              .toList();
      ofGroup.clear();
      all.add(warnings.isEmpty() ? vm : withWarning(vm, forecast, String.join("; ", warnings)));
    }
    return all;
  }

  /** An emergency or an override lets the VM fail over despite these. */
  private Stream<String> unattached(StartCheck check, String vm) {
    return Stream.concat(check.obstacles().stream(), check.ignored().stream())
        .filter(one -> one.vm().equals(vm) && one.cause().isOfStorage())
        .map(Obstacle::detail)
        .map(detail -> "would wait for its disks on %s: %s".formatted(target, detail));
  }

  private static MemberProgress withWarning(MemberProgress vm, Forecast forecast, String warning) {
    return FailoverStatusMemberProgressBuilder.builder(vm)
        .forecast(
            new Forecast(
                forecast.outcome(),
                forecast.from(),
                forecast.staysOff(),
                UserText.line(warning, MAX_WARNING),
                forecast.disksLeftBehind()))
        .build();
  }
}
