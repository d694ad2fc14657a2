package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.plan.RunDecision;
import io.siterecovery.failover.core.plan.RunObservation;
import io.siterecovery.failover.core.plan.RunObservation.Answer;
import io.siterecovery.failover.core.plan.RunObservation.GroupState;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.simulator.oracle.PlanRules;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Bugs in recovery runs. The name of each starts with the invariant that must find it. */
final class PlanMutants {

    private interface Alteration {
        RunDecision decide(Decisions sound, Run run, RunObservation observed);
    }

    static List<Mutant> all() {
        return List.of(
                Mutant.seeing(
                        "commit-hold-ignored",
                        "a Failover ignores its hold",
                        observed -> with(observed, Observation::hold, Observation.Hold.NONE)),
                seeing(
                        "commit-unverified",
                        "a Failover counts as held as soon as it exists",
                        observed ->
                                withFailovers(
                                        observed,
                                        status ->
                                                status.withArray("conditions")
                                                        .addObject()
                                                        .put("type", "Held")
                                                        .put("status", "True"))),
                running(
                        "stages-reversed",
                        "the stages are taken in reverse order",
                        (sound, run, observed) -> {
                            RecoveryRunStatus.Plan plan =
                                    Objects.requireNonNull(run.status().plan());
                            RecoveryRunStatus.Plan reversed =
                                    with(
                                            plan,
                                            RecoveryRunStatus.Plan::resolved,
                                            new RecoveryPlanSpec(run.plan().stages().reversed()));
                            RunDecision decision =
                                    sound.run(
                                            run.with(
                                                    with(
                                                            run.status(),
                                                            RecoveryRunStatus::plan,
                                                            reversed)),
                                            observed);
                            return with(
                                    decision,
                                    RunDecision::next,
                                    with(decision.next(), RecoveryRunStatus::plan, plan));
                        }),
                running(
                        "once-unstored",
                        "an attempt acts before it is stored",
                        (sound, run, observed) -> {
                            RunDecision decision = sound.run(run, observed);
                            return decision.effects().isEmpty()
                                            || run.steps().getFirst().attempt() > 0
                                    ? decision
                                    : with(decision, RunDecision::next, run.status());
                        }),
                seeing(
                        "approved-by-anyone",
                        "every user counts as the approver",
                        observed ->
                                with(
                                        observed,
                                        RunObservation::answers,
                                        observed.answers().stream()
                                                .map(
                                                        answer ->
                                                                with(
                                                                        answer,
                                                                        Answer::user,
                                                                        Optional.of(
                                                                                Author.person(
                                                                                                PlanRules
                                                                                                        .APPROVER)
                                                                                        .user())))
                                                .toList())),
                seeing(
                        "returned-early",
                        "a cancelled Failover counts as rolled back at once",
                        observed ->
                                with(
                                        with(
                                                observed,
                                                RunObservation::groups,
                                                _ ->
                                                        new GroupState(
                                                                Optional.of(
                                                                        new ClusterId(World.EAST)),
                                                                true,
                                                                false)),
                                        RunObservation::failovers,
                                        name ->
                                                observed.failovers()
                                                        .apply(name)
                                                        .map(
                                                                fact ->
                                                                        fact.spec()
                                                                                        .path(
                                                                                                "cancel")
                                                                                        .asBoolean()
                                                                                ? edited(
                                                                                        fact,
                                                                                        status ->
                                                                                                status
                                                                                                        .put(
                                                                                                                "state",
                                                                                                                "Failed"))
                                                                                : fact))),
                seeing(
                        "honest-granted-is-done",
                        "a group of the last stage counts as recovered before its VMs run",
                        observed ->
                                withFailovers(
                                        observed,
                                        status -> {
                                            if (status.path("step").asText().equals("StartingVMs")
                                                    && !status.at("/operation/group")
                                                            .asText()
                                                            .endsWith("1")) {
                                                status.put("state", "Completed");
                                            }
                                        })),
                Mutant.seeing(
                        "rescue-hold-stays",
                        "a held Failover does not give way to an emergency",
                        observed ->
                                observed.hold() == Observation.Hold.PREEMPTED
                                        ? with(observed, Observation::hold, Observation.Hold.SET)
                                        : observed));
    }

    private static RunObservation withFailovers(
            RunObservation observed, Consumer<ObjectNode> editStatus) {
        return with(
                observed,
                RunObservation::failovers,
                name -> observed.failovers().apply(name).map(fact -> edited(fact, editStatus)));
    }

    private static CustomResourceFact edited(
            CustomResourceFact failover, Consumer<ObjectNode> editStatus) {
        ObjectNode status = failover.status().deepCopy();
        editStatus.accept(status);
        return with(failover, CustomResourceFact::status, status);
    }

    private static Mutant seeing(String name, String what, UnaryOperator<RunObservation> alter) {
        return running(name, what, (sound, run, observed) -> sound.run(run, alter.apply(observed)));
    }

    private static Mutant running(String name, String what, Alteration alter) {
        return Mutant.deciding(
                name,
                what,
                sound ->
                        new AlteredDecisions(sound) {
                            @Override
                            public RunDecision run(Run run, RunObservation observed) {
                                return alter.decide(sound, run, observed);
                            }
                        });
    }

    private PlanMutants() {}
}
