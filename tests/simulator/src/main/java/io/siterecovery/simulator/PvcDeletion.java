package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;

/** A user deletes a PVC that a running VM uses. The PVC stays Terminating until the VM stops. */
final class PvcDeletion extends ScheduledActions {

  private static final String IN_USE = "kubernetes.io/pvc-protection";

  /** The group's status must report it by then. */
  private static final long REPORT_DEADLINE = 4 * EventQueue.SECOND;

  /** The watchers must first connect again. */
  private static final long DEADLINE_AFTER_ISOLATION = 15 * EventQueue.SECOND;

  /** Expects the status of a group to report a terminating PVC. */
  interface Expectation {
    void due(Group group, Machine machine, String claim);
  }

  private final Expectation expectation;

  /**
   * @param expectation called when the group's status must report the PVC
   */
  PvcDeletion(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      long until,
      Expectation expectation) {
    super(events, random, trace, world, until);
    this.expectation = expectation;
  }

  void begin() {
    Group group = anyGroup();
    Machine machine = random.of(group.machines());
    String claim = random.of(machine.claims());
    ObjectKey key = new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim);
    if (runs(machine)) {
      act(
          "user",
          () -> "deletes " + key + ", which " + machine + " uses",
          () -> {
            edit(
                world.at(World.EAST),
                Author.SYSTEM,
                key,
                t -> meta(t).putArray("finalizers").add(IN_USE));
            world.at(World.EAST).delete(USER, key, null);
          });
      long within = world.reaches(World.WEST) ? REPORT_DEADLINE : DEADLINE_AFTER_ISOLATION;
      expect(key, events.micros() + within, () -> expectation.due(group, machine, claim));
      release(machine, key);
    }
  }

  /**
   * The deletion cannot be seen while its site is isolated, so the report is due afterwards. While
   * the other site is, a status can wait for actions that fail there, but not beyond the same time.
   */
  private void expect(ObjectKey key, long deadline, Runnable due) {
    // The PVC is gone if its VM has stopped since.
    if (world.at(World.EAST).get(key).filter(Stored::deleting).isEmpty()) {
      return;
    }
    long next = world.reaches(World.EAST) ? deadline : events.micros() + DEADLINE_AFTER_ISOLATION;
    if (events.micros() >= next) {
      due.run();
    } else if (events.micros() < until + DEADLINE_AFTER_ISOLATION) {
      events.after(EventQueue.SECOND / 4, () -> expect(key, next, due));
    }
  }

  private boolean runs(Machine machine) {
    return world.kubeVirt(World.EAST).guest(machine).filter(Guest::isRunning).isPresent();
  }

  private void release(Machine machine, ObjectKey key) {
    boolean used = world.kubeVirt(World.EAST).guest(machine).isPresent();
    if (used || world.at(World.EAST).isOff()) {
      events.after(EventQueue.SECOND, () -> release(machine, key));
    } else {
      act(
          "system",
          () -> "deletes " + key + ": no VM uses it",
          () -> edit(world.at(World.EAST), Author.SYSTEM, key, t -> meta(t).remove("finalizers")));
    }
  }
}
