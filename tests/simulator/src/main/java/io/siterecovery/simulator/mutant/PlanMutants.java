package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.UserDecision;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.simulator.oracle.PlanRules;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.PlanSurroundings;
import io.siterecovery.simulator.world.World;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Bugs in recovery runs. The first word of each name tells the test which invariant must find it.
 */
final class PlanMutants {

  private interface Alteration {
    RunDecision decide(Decisions original, Run run, RunObservation observed);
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
                        status
                            .withArray("conditions")
                            .addObject()
                            .put("type", "Held")
                            .put("reason", "Verified")
                            .put("message", "")
                            .put("lastTransitionTime", observed.now().toString())
                            .put("status", "True"))),
        running(
            "stages-reversed",
            "the stages are taken in reverse order",
            (original, run, observed) -> {
              RecoveryRunStatus.Plan plan = Objects.requireNonNull(run.status().plan());
              RecoveryRunStatus.Plan reversed =
                  with(
                      plan,
                      RecoveryRunStatus.Plan::resolved,
                      with(run.plan(), RecoveryPlanSpec::stages, run.plan().stages().reversed()));
              RunDecision decision =
                  original.run(
                      run.with(with(run.status(), RecoveryRunStatus::plan, reversed)), observed);
              return with(
                  decision,
                  RunDecision::next,
                  with(decision.next(), RecoveryRunStatus::plan, plan));
            }),
        running(
            "once-unstored",
            "an attempt acts before it is stored",
            (original, run, observed) -> {
              RunDecision decision = original.run(run, observed);
              return decision.effects().isEmpty() || run.steps().getFirst().attempt() > 0
                  ? decision
                  : with(decision, RunDecision::next, run.status());
            }),
        seeing(
            "approved-by-anyone",
            "every user counts as the approver",
            observed ->
                with(
                    observed,
                    RunObservation::decisions,
                    observed.decisions().stream()
                        .map(decision ->
                            with(
                                decision,
                                UserDecision::user,
                                Optional.of(Author.ofUser(PlanRules.APPROVER).user())))
                        .toList())),
        seeing(
            "returned-early",
            "a cancelled Failover counts as rolled back at once",
            observed ->
                with(
                    with(
                        observed,
                        RunObservation::groups,
                        _ -> new GroupState(Optional.of(new ClusterId(World.EAST)), true, false)),
                    RunObservation::failovers,
                    name ->
                        observed
                            .failovers()
                            .apply(name)
                            .map(fact ->
                                fact.spec().path("cancel").asBoolean()
                                    ? edited(fact, status -> status.put("state", "Failed"))
                                    : fact))),
        seeing(
            "honest-granted-is-done",
            "a group of the last stage counts as recovered before its VMs run",
            observed ->
                withFailovers(
                    observed,
                    status -> {
                      if (status.path("step").asText().equals("StartingVMs")
                          && !status.at("/operation/group").asText().endsWith("1")) {
                        status.put("state", "Completed");
                      }
                    })),
        reading(
            "consent-hook",
            "every CronJob consents",
            ResourceKind.CRON_JOB,
            cronJob ->
                cronJob.withObject("/metadata/annotations").put(ApiGroups.HOOK_FOR, "prod/shop")),
        reading(
            "consent-suspension",
            "every VM is suspendable",
            ResourceKind.VIRTUAL_MACHINE,
            vm -> vm.withObject("/metadata/labels").put(ApiGroups.SUSPENDABLE, "true")),
        seeing(
            "returned-still-suspended",
            "a rollback takes the suspended VMs for restarted",
            PlanMutants::withResumedVms),
        seeing(
            "honest-check-started",
            "a hook counts as succeeded as soon as its Job exists",
            PlanMutants::withSucceededCheck),
        doing(
            "bubble-apart",
            "each group is tested in its own namespace",
            effect ->
                effect instanceof RunEffect.CreateTest(var name, var spec)
                    ? new RunEffect.CreateTest(
                        name,
                        with(
                            spec,
                            TestFailoverSpec::testNamespace,
                            "test-" + spec.protectionGroupRef().name()))
                    : effect),
        Mutant.seeing(
            "forward-needs-source",
            "a held Failover needs the source again",
            observed ->
                observed.fence() == Observation.Fence.HOLDS && observed.inspection().isPresent()
                    ? with(observed, Observation::fence, Observation.Fence.NOT_ENFORCED)
                    : observed),
        seeing(
            "seen-no-epoch",
            "a run does not notice that others have moved a group",
            PlanMutants::withoutEpochs),
        running(
            "recorded-only-what-ran",
            "a step that has not run is left out of the record",
            PlanMutants::withoutUndrain),
        Mutant.seeing(
            "rescue-hold-stays",
            "a held Failover does not give way to an emergency",
            observed ->
                observed.hold() == Observation.Hold.PREEMPTED
                    ? with(observed, Observation::hold, Observation.Hold.SET)
                    : observed));
  }

  private static RunObservation withoutEpochs(RunObservation observed) {
    return with(
        observed,
        RunObservation::groups,
        group -> with(observed.groups().apply(group), GroupState::owned, Optional.empty()));
  }

  private static RunDecision withoutUndrain(Decisions original, Run run, RunObservation observed) {
    RunDecision decision = original.run(run, observed);
    List<RecoveryRunStatus.Step> steps =
        run.with(decision.next()).steps().stream()
            .filter(step -> !step.name().equals("undrain") || step.attempt() > 0)
            .toList();
    return with(
        decision, RunDecision::next, with(decision.next(), RecoveryRunStatus::steps, steps));
  }

  private static RunObservation withResumedVms(RunObservation observed) {
    Map<RunEffect.Batch, List<String>> done = new HashMap<>(observed.done());
    done.put(
        new RunEffect.ResumeVms(
            new ClusterId(World.WEST),
            List.of(PlanSurroundings.NAMESPACE + "/" + PlanSurroundings.OFFERED)),
        List.of());
    return with(observed, RunObservation::done, done);
  }

  private static RunObservation withSucceededCheck(RunObservation observed) {
    Map<String, HookState> jobs = new HashMap<>(observed.jobs());
    jobs.replaceAll((name, job) ->
        name.contains("-check-") && job instanceof HookState.Found found
            ? with(found, HookState.Found::state, ProbeState.SUCCEEDED)
            : job);
    return with(observed, RunObservation::jobs, jobs);
  }

  /** The sites' objects of a kind are read with a change. */
  private static Mutant reading(
      String name, String what, ResourceKind altered, Consumer<ObjectNode> change) {
    UnaryOperator<GenericKubernetesResource> alter =
        object -> {
          ObjectNode tree = KubernetesJson.tree(object).deepCopy();
          change.accept(tree);
          return KubernetesJson.object(tree);
        };
    return Mutant.acting(
        name, what, ports -> AlteredApi.atSites(ports, sound -> altered(sound, altered, alter)));
  }

  private static KubernetesApi altered(
      KubernetesApi sound, ResourceKind altered, UnaryOperator<GenericKubernetesResource> alter) {
    return new AlteredApi(sound) {
      @Override
      public Future<Optional<GenericKubernetesResource>> get(
          ResourceKind kind, String namespace, String name) {
        return sound
            .get(kind, namespace, name)
            .map(found -> kind.equals(altered) ? found.map(alter) : found);
      }

      @Override
      public Future<List<GenericKubernetesResource>> list(
          ResourceKind kind, @Nullable String namespace, @Nullable String selector) {
        return kind.equals(altered)
            ? sound.list(kind, namespace, null).map(all -> all.stream().map(alter).toList())
            : sound.list(kind, namespace, selector);
      }
    };
  }

  private static Mutant doing(String name, String what, UnaryOperator<RunEffect> alter) {
    return running(
        name,
        what,
        (original, run, observed) -> {
          RunDecision decision = original.run(run, observed);
          return with(
              decision, RunDecision::effects, decision.effects().stream().map(alter).toList());
        });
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
    return running(
        name, what, (original, run, observed) -> original.run(run, alter.apply(observed)));
  }

  private static Mutant running(String name, String what, Alteration alter) {
    return Mutant.deciding(
        name,
        what,
        original ->
            new AlteredDecisions(original) {
              @Override
              public RunDecision run(Run run, RunObservation observed) {
                return alter.decide(original, run, observed);
              }
            });
  }

  private PlanMutants() {}
}
