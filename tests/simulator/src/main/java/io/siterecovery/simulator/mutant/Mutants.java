package io.siterecovery.simulator.mutant;

import io.siterecovery.simulator.control.Bugs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All planted bugs. */
public final class Mutants {

    /** Bugs that schedules with planned failovers find. */
    public static final List<Mutant> OF_PLANNED_ONES =
            Stream.of(
                            MoveMutants.all(),
                            ProofMutants.all(),
                            GroupMutants.all(),
                            EffectMutants.all(),
                            ExcuseMutants.all())
                    .flatMap(List::stream)
                    .toList();

    /** Bugs that schedules with a lost site find. */
    public static final List<Mutant> OF_EMERGENCIES = EmergencyMutants.all();

    /** Bugs that schedules with a site that is lost for good and other faults find. */
    public static final List<Mutant> OF_RESCUES = RescueMutants.all();

    /** Bugs that arbitrary requests to node agents find. */
    public static final List<Mutant> OF_GUARDS = GuardMutants.all();

    /** Bugs that schedules with a link that fails unnoticed find. */
    public static final List<Mutant> OF_LOSSES = LossMutants.all();

    /** Bugs that schedules with edits and clones by users find. */
    public static final List<Mutant> OF_USER_CHANGES = KeepMutants.all();

    /** Bugs that tests of test failovers find. Schedules have no test failovers. */
    public static final List<Mutant> OF_TEST_FAILOVERS = TestFailoverMutants.all();

    public static final List<Mutant> ALL =
            Stream.of(
                            OF_PLANNED_ONES,
                            OF_EMERGENCIES,
                            OF_RESCUES,
                            OF_LOSSES,
                            OF_GUARDS,
                            OF_USER_CHANGES,
                            TaintMutants.all())
                    .flatMap(List::stream)
                    .toList();

    public static Optional<Mutant> named(String name) {
        return ALL.stream().filter(m -> m.name().equals(name)).findFirst();
    }

    /** No bug: compressing the facts must not change the behaviour. */
    public static final String AT_REST = "at-rest";

    /** No bug either: urgent work must not wait until there is memory for all other work. */
    public static final String CROWDED = "crowded";

    /**
     * The bug of a name, created anew for each schedule because some have a state.
     *
     * @param name empty: the product as it is
     */
    public static Bugs bugs(String name) {
        return switch (name) {
            case "" -> Bugs.NONE;
            case AT_REST -> Bugs.AT_REST;
            case CROWDED -> Bugs.CROWDED;
            default ->
                    Stream.concat(ALL.stream(), OF_TEST_FAILOVERS.stream())
                            .filter(mutant -> mutant.name().equals(name))
                            .findFirst()
                            .orElseThrow()
                            .bugs()
                            .get();
        };
    }

    private Mutants() {}
}
