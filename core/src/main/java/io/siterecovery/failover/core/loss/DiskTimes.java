package io.siterecovery.failover.core.loss;

import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.proof.WriteHistory;
import io.siterecovery.failover.core.proof.WriteHistory.Order;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus.DiskMismatch;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why the disks of a VM at the target may not be from one instant.
 *
 * <p>DRBD orders the writes within a resource, but not between resources. With protocol C, that is
 * harmless while the links fail together: a write to a dead link is not acknowledged until DRBD has
 * given up on that link, and by then no later write can cross the others. But if one link outlives
 * another, its disk gets writes that depend on writes which the other disk lacks. With protocol A,
 * any loss can do that, because each resource has a send buffer of its own.
 *
 * <p>{@link WriteHistory} decides whether one disk is behind another. The times in a finding are
 * those at which DRBD noticed each failure, and are only for display.
 *
 * @param reason as in {@link DiskMismatch}
 * @param finding a predicate for the VM's name
 */
public record DiskTimes(String vm, String reason, String finding) {

  /** Leaves room for the VM's name and its snapshot. */
  private static final int MAX_FINDING = 600;

  /**
   * What the target has of one DRBD resource.
   *
   * @param isComplete whether it has every acknowledged write
   * @param until see {@link SiteLink#replicatedUntil}
   * @param lacksWrites whether the source has counted writes that it has missed
   * @param histories see {@link SiteLink#histories}
   */
  public record Copy(
      boolean isComplete,
      boolean isSynchronous,
      Optional<Instant> until,
      boolean lacksWrites,
      Map<String, WriteHistory> histories) {

    public static Copy of(SiteLink link, boolean isComplete) {
      return new Copy(
          isComplete,
          link.isSynchronous(),
          link.replicatedUntil(),
          link.measured() > 0,
          link.histories());
    }

    /** A VM reads both disks on one node, if that node has both. */
    private Order comparedWith(Copy other) {
      return histories.entrySet().stream()
          .flatMap(own ->
              Optional.ofNullable(other.histories.get(own.getKey()))
                  .map(Stream::of)
                  .orElseGet(() -> other.histories.values().stream())
                  .map(own.getValue()::comparedWith))
          .max(Comparator.naturalOrder())
          .orElse(Order.UNKNOWN);
    }
  }

  private record Disk(String pvcs, Copy copy) {

    String described() {
      return pvcs
          + copy.until().map(at -> " at " + DataLossText.time(at)).orElse(" at an unknown time");
    }
  }

  /**
   * One for each VM that is in doubt, in the order of their names.
   *
   * @param copies by resource; asked only for VMs that have several
   */
  public static List<DiskTimes> of(List<GroupVolume> volumes, Function<String, Copy> copies) {
    Map<String, Map<String, List<String>>> pvcs = new TreeMap<>();
    for (GroupVolume volume : volumes) {
      pvcs.computeIfAbsent(volume.vm(), _ -> new LinkedHashMap<>())
          .computeIfAbsent(volume.resource().orElse(""), _ -> new ArrayList<>())
          .add(volume.pvc());
    }
    pvcs.values().removeIf(resources -> resources.size() < 2);
    Map<String, Copy> known = new HashMap<>();
    List<DiskTimes> doubts = new ArrayList<>();
    pvcs.forEach((vm, resources) ->
        compare(
                vm,
                resources.entrySet().stream()
                    .map(one ->
                        new Disk(
                            String.join(" and ", one.getValue()),
                            known.computeIfAbsent(one.getKey(), copies)))
                    .toList())
            .ifPresent(doubts::add));
    return doubts;
  }

  /**
   * @param kept the PVCs that a VM keeps while its other disks go back to a snapshot
   */
  static Optional<DiskTimes> besideSnapshot(String vm, List<String> kept) {
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DiskTimes(
                vm,
                DiskMismatch.DIFFERENT,
                "may have disks from different times, because these do not go back to the snapshot: "
                    + UserText.names(kept, pvc -> pvc)));
  }

  private static Optional<DiskTimes> compare(String vm, List<Disk> disks) {
    List<Disk> incomplete = disks.stream().filter(disk -> !disk.copy().isComplete()).toList();
    if (incomplete.isEmpty()) {
      return Optional.empty();
    }
    List<Disk> behind = having(Order.BEHIND, incomplete, disks);
    if (!behind.isEmpty()) {
      boolean isCertain = behind.stream().anyMatch(disk -> disk.copy().lacksWrites());
      return Optional.of(
          new DiskTimes(
              vm,
              DiskMismatch.DIFFERENT,
              "%s disks from different times, so a database on them may not start, or may be wrong. They were last replicated: %s"
                  .formatted(isCertain ? "has" : "may have", times(disks))));
    }
    if (!having(Order.UNKNOWN, incomplete, disks).isEmpty()) {
      return Optional.of(
          new DiskTimes(
              vm,
              DiskMismatch.UNKNOWN,
              "may have disks from different times, because the node agents did not see their last writes. They were last replicated: "
                  + times(disks)));
    }
    List<Disk> asynchronous = incomplete.stream().filter(d -> !d.copy().isSynchronous()).toList();
    return asynchronous.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DiskTimes(
                vm,
                DiskMismatch.NOT_GUARANTEED,
                "may have disks from different times, because asynchronous replication does not keep the order of writes between disks. It applies to "
                    + UserText.names(asynchronous, Disk::pvcs)));
  }

  private static List<Disk> having(Order order, List<Disk> incomplete, List<Disk> all) {
    return incomplete.stream()
        .filter(disk ->
            all.stream()
                .filter(other -> !other.pvcs().equals(disk.pvcs()))
                .anyMatch(other -> disk.copy().comparedWith(other.copy()) == order))
        .toList();
  }

  /** The oldest first, so that a truncated text keeps the disks that matter. */
  private static String times(List<Disk> disks) {
    return disks.stream()
        .sorted(Comparator.comparing(disk -> disk.copy().until().orElse(Instant.EPOCH)))
        .map(Disk::described)
        .collect(Collectors.joining(", "));
  }

  /** The same, followed by the way out. */
  public DiskTimes withSnapshot(Optional<Instant> newest) {
    return new DiskTimes(
        vm,
        reason,
        UserText.line(finding, MAX_FINDING)
            + newest
                .map(at -> ". Its newest snapshot is from " + DataLossText.time(at))
                .orElse(". It has no scheduled snapshot"));
  }

  public DiskMismatch reported() {
    return new DiskMismatch(vm, reason, vm + " " + finding);
  }
}
