package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import io.siterecovery.simulator.world.WriteLog.Missing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** LossIsNotUnderstated: the reported data loss is never less than the true loss. */
final class LossRules {
  /** Covers DRBD's timeout, the agent's next statistics, and the status write. */
  private static final long TIME_TO_REPORT = 40 * EventQueue.SECOND;

  /** DRBD's longest timeout in the model, and the delay of one write. */
  private static final long IN_FLIGHT_FOR = 21 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final LongSupplier now;
  private final BiConsumer<String, String> found;

  /** The disks whose ownership each Failover has transferred, by its UID. */
  private final Map<String, List<Transfer>> transfers = new HashMap<>();

  /**
   * @param head the source's last write at the transfer
   * @param atLeast what the target's best replica lacked then
   * @param dead a guest from before the target's last power cut, which its API server still shows
   */
  private record Transfer(
      Machine vm, DrbdResource disk, String to, long head, Missing atLeast, Optional<Guest> dead) {}

  private final Map<String, List<MatchingDisks>> matches = new HashMap<>();

  /** A write that a crash has lost before a planned failover, which has to say so. */
  private record Crash(Machine vm, String disk, long write) {}

  private final Map<String, List<Crash>> crashes = new HashMap<>();
  private final Set<Crash> reportedCrashes = new HashSet<>();

  /** The last stored data loss of each Failover. */
  private final Map<String, JsonNode> losses = new HashMap<>();

  /** The last emergency Failover of each disk. */
  private final Map<DrbdResource, String> movedBy = new HashMap<>();

  private final Set<Transfer> caughtUp = new HashSet<>();

  /** Since when each group's status has understated the data at risk. */
  private final Map<Group, Long> understatedSince = new HashMap<>();

  LossRules(World world, StoredState truth, LongSupplier now, BiConsumer<String, String> found) {
    this.world = world;
    this.truth = truth;
    this.now = now;
    this.found = found;
  }

  void granted(String failoverUid, Group group, List<Machine> machines, String from, String to) {
    List<Transfer> disks = new ArrayList<>();
    for (Machine vm : machines.stream().filter(m -> truth.isMember(group, m)).toList()) {
      for (String pvc : vm.claims()) {
        DrbdResource disk = truth.knownDisk(vm, pvc);
        disks.add(
            new Transfer(
                vm,
                disk,
                to,
                disk.headAt(from),
                disk.missingAt(to, from),
                world.kubeVirt(to).guest(vm).filter(Guest::isOff)));
      }
    }
    transfers.put(failoverUid, disks);
    disks.forEach(transfer -> movedBy.put(transfer.disk(), failoverUid));
    matches.put(
        failoverUid,
        disks.stream()
            .map(Transfer::vm)
            .distinct()
            .map(vm ->
                new MatchingDisks(
                    vm,
                    disks.stream()
                        .filter(transfer -> transfer.vm().equals(vm))
                        .map(transfer -> MatchingDisks.Copy.of(transfer.disk(), from, to))
                        .toList()))
            .toList());
  }

  void mustReportCrash(String failoverUid, Machine vm, DrbdResource disk) {
    crashes
        .computeIfAbsent(failoverUid, _ -> new ArrayList<>())
        .add(new Crash(vm, disk.name(), disk.lastWriteBeforeCrash()));
  }

  private void checkCrashes(Stored failover) {
    for (Crash crash : crashes.getOrDefault(failover.uid(), List.of())) {
      if (hasCaveat(failover.uid(), crash.vm(), "EarlierCrash")) {
        reportedCrashes.add(crash);
      } else if (!reportedCrashes.contains(crash) && losses.containsKey(failover.uid())) {
        found.accept("TargetHasAllWrites", "no Failover reports the write lost in " + crash);
      }
    }
  }

  /** Whether the disk's last failover has said that its VM may start from an older replica. */
  boolean hasWarnedOfOlderReplica(DrbdResource disk) {
    String uid = movedBy.getOrDefault(disk, "");
    return transfers.getOrDefault(uid, List.of()).stream()
        .anyMatch(one -> one.disk().equals(disk) && hasCaveat(uid, one.vm(), "ReplicaMayBeOlder"));
  }

  private boolean hasCaveat(String failoverUid, Machine vm, String reason) {
    return Stream.ofNullable(losses.get(failoverUid))
        .flatMap(loss -> loss.path("caveats").valueStream())
        .filter(caveat -> caveat.path("name").asText().equals(vm.name()))
        .anyMatch(caveat -> caveat.path("reason").asText().equals(reason));
  }

  /** A VM that starts from another replica than the best one loses more. */
  private Missing lost(Transfer transfer) {
    return world
        .kubeVirt(transfer.to())
        .guest(transfer.vm())
        .filter(guest -> !transfer.dead().equals(Optional.of(guest)))
        .map(guest -> guest.missed(transfer.disk(), transfer.head()))
        .filter(missed -> missed.bytes() > transfer.atLeast().bytes())
        .orElse(transfer.atLeast());
  }

  /** The source has returned and delivered its writes before the VM started, so none is lost. */
  private boolean hasCaughtUp(Transfer transfer) {
    world
        .kubeVirt(transfer.to())
        .guest(transfer.vm())
        .filter(guest -> guest.hasBootedFrom(transfer.disk()))
        .filter(guest -> guest.missed(transfer.disk(), transfer.head()).bytes() == 0)
        .ifPresent(_ -> caughtUp.add(transfer));
    return caughtUp.contains(transfer);
  }

  private Missing missing(Group group, List<Machine> machines, String from, String to) {
    return machines.stream()
        .filter(machine -> truth.isMember(group, machine))
        .flatMap(m -> m.claims().stream().map(pvc -> truth.knownDisk(m, pvc)))
        .map(disk -> disk.missingAt(to, from))
        .reduce(Missing.NOTHING, Missing::plus);
  }

  void landed(Change change) {
    Stored failover = change.now();
    if (failover == null || !change.key().kind().equals(ResourceKind.FAILOVER)) {
      return;
    }
    boolean hadEnded =
        change.before() != null && !change.before().text("status", "state").isEmpty();
    Missing missing =
        transfers.getOrDefault(failover.uid(), List.of()).stream()
            .filter(transfer -> !hasCaughtUp(transfer))
            .map(transfer -> hadEnded ? transfer.atLeast() : lost(transfer))
            .reduce(Missing.NOTHING, Missing::plus);
    JsonNode loss = failover.at("status", "dataLoss");
    if (loss.isObject()) {
      losses.put(failover.uid(), loss);
    }
    checkCrashes(failover);
    boolean completed = failover.text("status", "state").equals("Completed");
    if (missing.bytes() == 0 || !(loss.isObject() || completed)) {
      return;
    }
    String verdict = loss.path("verdict").asText();
    boolean covered =
        switch (verdict) {
          case "Unknown" ->
              (!loss.hasNonNull("bytes") || loss.get("bytes").asLong() >= missing.bytes())
                  && !(loss.path("measurement").asText().equals("InFlightOnly")
                      && wasLostAfterNotice(failover.uid()));
          case "Lossy" -> loss.path("bytes").asLong() >= missing.bytes();
          default -> false;
        };
    if (!covered || isTooLate(loss, missing)) {
      found.accept(
          "LossIsNotUnderstated",
          "%s reports %s (%s), %s bytes, in sync at %s, last contact %s, but %s"
              .formatted(
                  change.key(),
                  verdict,
                  loss.path("measurement").asText(),
                  loss.path("bytes"),
                  loss.path("since"),
                  loss.path("lastContact"),
                  shown(missing)));
    }
    checkMatches(failover.uid(), loss);
  }

  private void checkMatches(String failoverUid, JsonNode loss) {
    List<Transfer> all = transfers.getOrDefault(failoverUid, List.of());
    matches.getOrDefault(failoverUid, List.of()).stream()
        .filter(disks ->
            all.stream()
                .filter(one -> one.vm().equals(disks.vm()) && one.atLeast().bytes() > 0)
                .noneMatch(this::hasCaughtUp))
        .flatMap(disks -> disks.unreported(loss).stream())
        .forEach(mismatch -> found.accept("MismatchedDisksAreReported", mismatch));
  }

  /** Writes stay in flight only until DRBD notices that the link is dead. */
  private boolean wasLostAfterNotice(String failoverUid) {
    return transfers.getOrDefault(failoverUid, List.of()).stream()
        .anyMatch(t ->
            t.atLeast().bytes() > 0
                && t.disk().writtenAt(t.head()) - t.atLeast().since() > IN_FLIGHT_FOR);
  }

  /** A site that was in sync at its last contact claims that no earlier write is missing. */
  private static boolean isTooLate(JsonNode reported, Missing missing) {
    JsonNode contact = reported.path("lastContact");
    return Stream.of(
            reported.path("since"),
            contact.path("inSync").asBoolean() ? contact.path("time") : reported.path("since"))
        .filter(JsonNode::isTextual)
        .anyMatch(time -> StoredState.micros(time.asText()) > missing.since());
  }

  /** Checks the data at risk of all groups, allowing for the delay of the status. */
  void checkStep() {
    for (Group group : world.layout().groups()) {
      Optional<String> understated = world.mayDelayFacts() ? Optional.empty() : understated(group);
      if (understated.isEmpty()) {
        understatedSince.remove(group);
      } else if (now.getAsLong() - understatedSince.computeIfAbsent(group, _ -> now.getAsLong())
          > TIME_TO_REPORT) {
        found.accept("LossIsNotUnderstated", understated.get());
      }
    }
  }

  private Optional<String> understated(Group group) {
    String active = world.isActiveAt(group, World.EAST) ? World.EAST : World.WEST;
    if (!world.isActiveAt(group, active)) {
      return Optional.empty();
    }
    List<Machine> running =
        group.machines().stream().filter(m -> world.kubeVirt(active).guest(m).isPresent()).toList();
    Missing missing =
        missing(group, running, active, active.equals(World.EAST) ? World.WEST : World.EAST);
    // Protocol A always has the writes of the last moment in flight.
    if (missing.since() > now.getAsLong() - EventQueue.SECOND) {
      return Optional.empty();
    }
    return Stream.of(active, World.QUORUM)
        .map(world::at)
        .filter(server -> !server.isOff())
        .flatMap(server -> server.list(ResourceKind.PROTECTION_GROUP, null))
        .filter(object -> StoredState.isOf(group, object))
        .map(object -> object.at("status", "dataAtRisk"))
        .filter(JsonNode::isObject)
        .filter(risk ->
            isTooLate(risk, missing)
                || (!risk.path("unknown").asBoolean()
                    && risk.path("bytes").asLong() < missing.bytes()))
        .findFirst()
        .map(risk -> "%s reports %s at risk, but %s".formatted(group, risk, shown(missing)));
  }

  private static String shown(Missing missing) {
    return "%d bytes are missing since %s"
        .formatted(missing.bytes(), EventQueue.instant(missing.since()));
  }
}
