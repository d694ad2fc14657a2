package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Machine;
import java.util.List;
import java.util.Optional;

/**
 * MismatchedDisksAreReported: a failover names each VM that gets one disk with a write that is
 * later than a write which another disk lacks.
 *
 * @param disks as the target had them at the transfer
 */
record MatchingDisks(Machine vm, List<Copy> disks) {

  /**
   * @param lacksSince when the first missing write was acknowledged
   * @param hasUntil when the last of the source's writes that it has was acknowledged. The target's
   *     own writes in a split brain cannot depend on any that it lacks
   */
  record Copy(String name, long lacksSince, long hasUntil) {

    static Copy of(DrbdResource disk, String from, String to) {
      long last = disk.lastSharedAt(to, from);
      return new Copy(
          disk.name(), disk.missingAt(to, from).since(), last == 0 ? 0 : disk.writtenAt(last));
    }

    boolean isBehind(Copy other) {
      return !name.equals(other.name) && other.hasUntil > lacksSince;
    }
  }

  /** The mismatch that this data loss does not name, if any. */
  Optional<String> unreported(JsonNode loss) {
    if (loss.path("diskMismatches").findValuesAsText("name").contains(vm.name())) {
      return Optional.empty();
    }
    return disks.stream()
        .flatMap(old ->
            disks.stream()
                .filter(old::isBehind)
                .map(newer ->
                    "%s lacks writes since %s, and %s has one from %s"
                        .formatted(
                            old.name(),
                            EventQueue.instant(old.lacksSince()),
                            newer.name(),
                            EventQueue.instant(newer.hasUntil()))))
        .findFirst();
  }
}
