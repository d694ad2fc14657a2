package io.siterecovery.simulator.oracle;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * DoubleWritersAreReported: a listed VM that writes to one disk at both sites is a Critical finding
 * of its group, and no other VM gets that finding. Unlike SingleWriter, this holds whoever has
 * started the guests.
 */
public final class DoubleWriterRules {

  /** Reconnecting after the last fault, and the longest delay of a group's status. */
  private static final long DEADLINE = 90 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final LongSupplier now;
  private final BiConsumer<String, String> found;
  private final Map<Machine, Long> unreportedSince = new HashMap<>();
  private final Set<Machine> ranTwice = new HashSet<>();
  private boolean canReport;

  DoubleWriterRules(
      World world, StoredState truth, LongSupplier now, BiConsumer<String, String> found) {
    this.world = world;
    this.truth = truth;
    this.now = now;
    this.found = found;
  }

  /** The deadline runs only while no fault keeps the control plane from observing and writing. */
  public void setCanReport(boolean can) {
    canReport = can;
    unreportedSince.clear();
  }

  void hasTwoWriters(Machine machine) {
    ranTwice.add(machine);
  }

  void checkSample() {
    world.layout().groups().forEach(group -> group.machines().forEach(vm -> check(group, vm)));
  }

  private void check(Group group, Machine machine) {
    boolean isReported = isReported(group, machine);
    if (isReported && !ranTwice.contains(machine)) {
      found.accept("DoubleWritersAreReported", machine + " is reported, but never had two writers");
    }
    if (isReported || !canReport || !mustBeReported(group, machine)) {
      unreportedSince.remove(machine);
    } else if (now.getAsLong() - unreportedSince.computeIfAbsent(machine, _ -> now.getAsLong())
        > DEADLINE) {
      found.accept(
          "DoubleWritersAreReported",
          "no Critical finding names the writers " + world.guests(machine).toList());
    }
  }

  private boolean mustBeReported(Group group, Machine machine) {
    // A pod that the start guard holds has opened its disks, but has no guest that could write.
    List<Guest> writers =
        world.guests(machine).filter(Guest::hasRun).filter(Guest::canWrite).toList();
    return writers.size() > 1
        && machine.claims().stream()
            .anyMatch(pvc -> writers.getFirst().disk(pvc).equals(writers.getLast().disk(pvc)))
        && truth.isMember(group, machine)
        && !truth.hasNoValidSpec(group);
  }

  private boolean isReported(Group group, Machine machine) {
    return truth.definitions(group).stream()
        .flatMap(object -> object.at("status", "findings").valueStream())
        .filter(finding -> finding.path("reason").asText().equals("SplitBrainSuspected"))
        .filter(finding -> finding.path("severity").asText().equals("Critical"))
        .flatMap(finding -> finding.path("subjects").valueStream())
        .anyMatch(vm -> vm.path("name").asText().equals(machine.name()));
  }
}
