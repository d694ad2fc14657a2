package io.siterecovery.simulator;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Linstor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A job for a worker, written as one line. */
sealed interface Job {

  Outcome run();

  String written();

  static Job read(String line) {
    String[] parts = line.split(" ", -1);
    return switch (parts[0]) {
      case "seed" ->
          new Seeded(
              Long.parseLong(parts[1]),
              FaultKind.parse(parts[2]),
              parts[3],
              Boolean.parseBoolean(parts[4]));
      case "tested" ->
          new Tested(
              Integer.parseInt(parts[1]),
              Integer.parseInt(parts[2]),
              Mode.valueOf(parts[3]),
              Successor.valueOf(parts[4]),
              Linstor.Fault.valueOf(parts[5]),
              parts[6],
              Boolean.parseBoolean(parts[7]));
      case "protected" ->
          new Protected(
              Integer.parseInt(parts[1]), Mode.valueOf(parts[2]), Successor.valueOf(parts[3]));
      case "restored" ->
          new Restored(
              SnapshotSchedule.Event.valueOf(parts[1]),
              Integer.parseInt(parts[2]),
              Mode.valueOf(parts[3]),
              Successor.valueOf(parts[4]));
      case "resumed" -> new Resumed(Boolean.parseBoolean(parts[1]), line.split(" ", 3)[2]);
      case "planned" ->
          new Planned(
              PlanSchedule.Course.valueOf(parts[1]),
              Integer.parseInt(parts[2]),
              Mode.valueOf(parts[3]),
              Successor.valueOf(parts[4]),
              parts[5],
              Boolean.parseBoolean(parts[6]));
      case "lagging" -> new Lagging(LaggingRecovery.Late.valueOf(parts[1]), parts[2]);
      case "new" ->
          new Fresh(
              Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
      default ->
          new Interrupted(
              Operation.valueOf(parts[1]),
              Integer.parseInt(parts[2]),
              Mode.valueOf(parts[3]),
              Successor.valueOf(parts[4]),
              Boolean.parseBoolean(parts[5]));
    };
  }

  /**
   * One schedule.
   *
   * @param faults the faults from which the seed picks
   * @param mutant the planted bug; empty for none
   * @param traced whether to record the trace even without a violation
   */
  record Seeded(long seed, Set<FaultKind> faults, String mutant, boolean traced) implements Job {

    public Seeded {
      faults = Set.copyOf(faults);
    }

    @Override
    public String written() {
      return "seed %d %s %s %s".formatted(seed, FaultKind.write(faults), mutant, traced);
    }

    /** A failed job is run again with its trace. The same seed must fail in the same way. */
    @Override
    public Outcome run() {
      Outcome outcome = run(traced);
      if (traced || outcome.violation().isEmpty()) {
        return outcome;
      }
      Outcome again = run(true);
      return again.violation().equals(outcome.violation())
          ? again
          : again.with(
              new Violation(
                  "NoInternalError",
                  "the same seed gave two different results: %s, then %s"
                      .formatted(outcome.violation(), again.violation())));
    }

    private Outcome run(boolean traced) {
      try {
        if (faults.contains(FaultKind.PROTECTIONS)) {
          return ProtectionSchedule.seeded(seed, faults, traced);
        }
        if (faults.contains(FaultKind.SNAPSHOTS)) {
          return SnapshotSchedule.seeded(seed, faults, Mutants.bugs(mutant), traced);
        }
      } catch (RuntimeException e) {
        return new Outcome(seed, thrown(e).violation(), 0, 0, Map.of(), List.of());
      }
      return faults.contains(FaultKind.REQUESTS)
          ? GuardSchedule.run(seed, Mutants.bugs(mutant), traced)
          : new Schedule(seed, faults, Mutants.bugs(mutant), traced).run();
    }
  }

  /**
   * One operation, interrupted once.
   *
   * @param at the write to interrupt; 0 for none
   */
  record Interrupted(Operation operation, int at, Mode how, Successor who, boolean traced)
      implements Job {

    @Override
    public String written() {
      return "interrupted %s %d %s %s %s".formatted(operation, at, how, who, traced);
    }

    @Override
    public Outcome run() {
      try {
        return new Episode(operation, at, how, who, traced).run();
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * Test failovers, interrupted once.
   *
   * @param groups how many groups are tested concurrently
   * @param at the call to interrupt; 0 for none
   * @param mutant the planted bug; empty for none
   */
  record Tested(
      int groups,
      int at,
      Mode how,
      Successor who,
      Linstor.Fault fault,
      String mutant,
      boolean traced)
      implements Job {

    @Override
    public String written() {
      return "tested %d %d %s %s %s %s %s".formatted(groups, at, how, who, fault, mutant, traced);
    }

    @Override
    public Outcome run() {
      try {
        return new TestFailoverSchedule(groups, at, how, who, fault, Mutants.bugs(mutant), traced)
            .run();
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * A VM with two disks is protected and unprotected, interrupted once.
   *
   * @param at the write to interrupt; 0 for none
   */
  record Protected(int at, Mode how, Successor who) implements Job {

    @Override
    public String written() {
      return "protected %d %s %s".formatted(at, how, who);
    }

    @Override
    public Outcome run() {
      try {
        return new ProtectionSchedule(1, 2, true, false).interrupted(at, how, who);
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * A VM is started from a snapshot, and something happens at one write.
   *
   * @param at the write; 0 for none
   */
  record Restored(SnapshotSchedule.Event event, int at, Mode how, Successor who) implements Job {

    @Override
    public String written() {
      return "restored %s %d %s %s".formatted(event, at, how, who);
    }

    @Override
    public Outcome run() {
      try {
        return SnapshotSchedule.disturbed(event, at, how, who);
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * A ProtectionRequest that an earlier release has begun.
   *
   * @param inPlace whether the operator puts DRBD underneath the VM's PVCs
   * @param stored the objects of each cluster, as JSON
   */
  record Resumed(boolean inPlace, String stored) implements Job {

    @Override
    public String written() {
      return "resumed %s %s".formatted(inPlace, stored);
    }

    @Override
    public Outcome run() {
      try {
        return new ProtectionSchedule(1, 1, inPlace, false)
            .resumed(ResourceJson.mapper().readTree(stored));
      } catch (JsonProcessingException e) {
        return thrown(new IllegalArgumentException(e));
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * A recovery run, interrupted once.
   *
   * @param at the write to interrupt; 0 for none
   * @param mutant the planted bug; empty for none
   */
  record Planned(
      PlanSchedule.Course course, int at, Mode how, Successor who, String mutant, boolean traced)
      implements Job {

    @Override
    public String written() {
      return "planned %s %d %s %s %s %s".formatted(course, at, how, who, mutant, traced);
    }

    @Override
    public Outcome run() {
      try {
        return new PlanSchedule(course, at, how, who, Mutants.bugs(mutant), traced).run();
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * Groups that are created at once.
   *
   * @param taskMillis CPU time of each control plane task
   */
  record Fresh(int groups, int vms, int taskMillis) implements Job {

    @Override
    public String written() {
      return "new %d %d %d".formatted(groups, vms, taskMillis);
    }

    @Override
    public Outcome run() {
      try {
        return new NewGroups(groups, vms, Duration.ofMillis(taskMillis)).run();
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  /**
   * A site is recovered while the control plane is behind.
   *
   * @param from when the lag begins
   */
  record Lagging(LaggingRecovery.Late late, String from) implements Job {
    @Override
    public String written() {
      return "lagging %s %s".formatted(late, from);
    }

    @Override
    public Outcome run() {
      try {
        return new LaggingRecovery(late, from).run();
      } catch (RuntimeException e) {
        return thrown(e);
      }
    }
  }

  private static Outcome thrown(RuntimeException e) {
    return new Outcome(
        0,
        Optional.of(new Violation("NoInternalError", Schedule.stack(e))),
        0,
        0,
        Map.of(),
        List.of());
  }
}
