package io.siterecovery.simulator.mutant;

import io.siterecovery.simulator.control.Bugs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All planted bugs. */
public final class Mutants {

  /** Bugs detected by planned failovers. */
  public static final List<Mutant> OF_PLANNED_ONES =
      Stream.of(
              FailoverMutants.all(),
              VerificationMutants.all(),
              GroupMutants.all(),
              EffectMutants.all(),
              ExcuseMutants.all())
          .flatMap(List::stream)
          .toList();

  /** Bugs detected by a site loss. */
  public static final List<Mutant> OF_EMERGENCIES = EmergencyMutants.all();

  /** Bugs detected by a permanent site loss combined with other faults. */
  public static final List<Mutant> OF_RESCUES = RescueMutants.all();

  /** Bugs detected by a site that returns, or by a node that reboots. */
  public static final List<Mutant> OF_START_GUARD = StartGuardMutants.all();

  /** Bugs detected by arbitrary requests to node agents. */
  public static final List<Mutant> OF_GUARDS = GuardMutants.all();

  /** Bugs detected by a link failure that DRBD notices late. */
  public static final List<Mutant> OF_LOSSES = LossMutants.all();

  /** Bugs detected by a site loss during a resync. */
  public static final List<Mutant> OF_SNAPSHOTS = SnapshotMutants.all();

  /** Bugs detected by user edits and clones. */
  public static final List<Mutant> OF_USER_CHANGES = KeepMutants.all();

  /** Bugs detected by groups with selectors, included resources and DNS names. */
  public static final List<Mutant> OF_NETWORKS = NetworkMutants.all();

  /** Bugs detected by one of the layouts with one replica at each site. */
  public static final List<Mutant> OF_LAYOUTS = LayoutMutants.all();

  /** Bugs detected by the test failover runs. Seeded schedules have no test failovers. */
  public static final List<Mutant> OF_TEST_FAILOVERS = TestFailoverMutants.all();

  /** Bugs detected by the recovery runs. Seeded schedules have no plans. */
  public static final List<Mutant> OF_PLANS = PlanMutants.all();

  public static final List<Mutant> ALL =
      Stream.of(
              OF_PLANNED_ONES,
              OF_EMERGENCIES,
              OF_RESCUES,
              OF_START_GUARD,
              OF_LOSSES,
              OF_SNAPSHOTS,
              OF_GUARDS,
              OF_USER_CHANGES,
              OF_NETWORKS,
              OF_LAYOUTS,
              TaintMutants.all())
          .flatMap(List::stream)
          .toList();

  public static Optional<Mutant> named(String name) {
    return ALL.stream().filter(m -> m.name().equals(name)).findFirst();
  }

  /**
   * Creates the named bug. Each schedule needs a new instance, because some bugs have state.
   *
   * @param name empty for no bug
   */
  public static Bugs bugs(String name) {
    return switch (name) {
      case "" -> Bugs.NONE;

      default ->
          Stream.of(ALL, OF_TEST_FAILOVERS, OF_PLANS)
              .flatMap(List::stream)
              .filter(mutant -> mutant.name().equals(name))
              .findFirst()
              .orElseThrow()
              .bugs()
              .get();
    };
  }

  private Mutants() {}
}
