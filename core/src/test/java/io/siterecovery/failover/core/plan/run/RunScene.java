package io.siterecovery.failover.core.plan.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.RunObservation.UserDecision;
import io.siterecovery.failover.core.plan.model.TargetCapacity;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.site.SiteSelection;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A run from east to west, whose Failovers do what a test says. */
public abstract class RunScene {

  protected static final Instant NOW = Instant.parse("2027-01-09T02:00:00Z");
  protected static final ClusterId EAST = new ClusterId("east");
  protected static final ClusterId WEST = new ClusterId("west");
  protected static final String DB = "shop/db";
  protected static final String WEB = "shop/web";
  protected static final String DATA = "{'name':'data','groups':[{'namespace':'shop','name':'db'}]";
  protected static final String APPROVAL =
      ",'after':[{'name':'dba','approval':{'users':['dba','alice'],'notRequester':true}}]";
  protected static final String FRONT =
      "{'name':'web','selector':{'namespaces':['shop'],'matchLabels':{'tier':'web'}}}";

  protected String stages = DATA + "}," + FRONT;
  protected final List<Inventory.Group> inventory =
      new ArrayList<>(
          List.of(
              group(DB, Map.of(), 1),
              group(WEB, Map.of("tier", "web"), 3),
              group("stranger/web", Map.of("tier", "web"), 3)));

  /** Further fields of the plan, each after a comma. */
  String extras = "";

  final Map<HookChecks.At, String> objections = new HashMap<>();
  final Map<String, String> wrongNamespaces = new HashMap<>();
  final Map<String, HookState> jobs = new HashMap<>();
  final Map<RunEffect.Batch, List<String>> done = new LinkedHashMap<>();
  protected final List<RunEffect.StartHook> started = new ArrayList<>();
  boolean sitesRespond = true;
  Optional<TargetCapacity> capacity = Optional.of(TargetCapacity.EMPTY);
  protected boolean listed = true;
  boolean bothSites = true;
  String planStatus = "{}";
  boolean restored;
  boolean approversVerified = true;
  Optional<String> requester = Optional.of("alice");
  protected Instant now = NOW;
  Instant watchedSince = NOW;
  Source source = new Source.Reachable(NOW.minusSeconds(3600));
  final Map<String, CustomResourceFact> failovers = new HashMap<>();
  final Map<String, String> rejected = new HashMap<>();
  protected final Map<String, GroupState> groups = new HashMap<>();
  final Map<String, List<String>> keptTests = new HashMap<>();
  protected final List<Run> others = new ArrayList<>();
  protected Run run = newRun("run", "'plan':'shop'");

  protected static Inventory.Group group(String id, Map<String, String> labels, int priority) {
    return new Inventory.Group(GroupId.parse(id), labels, priority, Set.of(EAST), Optional.empty());
  }

  protected static Run newRun(String name, String spec) {
    return Run.of(name, fact(name, Map.of(), json("{'targetCluster':'west'," + spec + "}")));
  }

  protected Optional<RecoveryRunStatus> accept(Run request) {
    Inventory all =
        new Inventory(
            inventory,
            listed,
            List.of(EAST, WEST),
            name -> Stream.of(EAST, WEST).filter(site -> site.name().equals(name)).findFirst(),
            bothSites);
    Optional<CustomResourceFact> plan =
        Optional.ofNullable(request.spec().plan())
            .filter("shop"::equals)
            .map(name -> fact(name, Map.of(), json("{'stages':[" + stages + "]" + extras + "}")));
    plan.ifPresent(fact -> ((ObjectNode) fact.status()).setAll(json(planStatus)));
    return RunStart.decide(
        request,
        new RunStart.Observed(
            now,
            plan,
            all,
            requester,
            restored,
            approversVerified,
            new HookChecks(
                objections,
                vm -> Optional.of(new GroupId(vm.namespace(), vm.name().replace("-1", ""))),
                wrongNamespaces),
            new SiteSelection.Observed(
                Map.of(
                    "shop",
                    ResourceJson.read(
                        "spec", json("{'stages':[" + stages + "]}"), RecoveryPlanSpec.class)),
                this::state,
                others)));
  }

  private GroupState state(GroupId group) {
    return groups.getOrDefault(group.toString(), new GroupState(Optional.of(EAST), true, false));
  }

  protected void start(String spec) {
    run = newRun("run", "'plan':'shop'," + spec);
    run = run.with(accept(run).orElseThrow());
    reconcile();
  }

  /** Starts a planned run and passes its dry runs. */
  protected void startPlanned() {
    start("'type':'planned'");
    end(DB, "Completed");
    end(WEB, "Completed");
  }

  RunDecision decide(UserDecision... answers) {
    RunDecision decision =
        policy(
            new RunObservation(
                now,
                watchedSince,
                name -> Optional.ofNullable(failovers.get(name)),
                name -> Optional.ofNullable(failovers.get(name)),
                run.runningHooks().keySet().stream()
                    .filter(_ -> sitesRespond)
                    .collect(
                        Collectors.toMap(
                            job -> job, job -> jobs.getOrDefault(job, new HookState.Missing()))),
                rejected,
                done,
                capacity,
                this::state,
                source,
                others,
                List.of(answers),
                group ->
                    new RunObservation.Contents(
                        List.of(group.name() + "-1", group.name() + "-2"),
                        keptTests.getOrDefault(group.toString(), List.of()))));
    run = run.with(decision.next());
    return decision;
  }

  RunDecision policy(RunObservation observed) {
    return RunPolicy.decide(run, observed);
  }

  /** Decides and acts until nothing is left to do. */
  void reconcile() {
    for (List<RunEffect> effects = decide().effects();
        !effects.isEmpty();
        effects = decide().effects()) {
      effects.forEach(this::execute);
    }
  }

  void execute(RunEffect effect) {
    switch (effect) {
      case RunEffect.CreateFailover(var name, var spec, var annotations) ->
          failovers.put(name, fact(name, annotations, ResourceJson.write(spec)));
      case RunEffect.ReleaseFailover(var name, _) ->
          ((ObjectNode) failover(name).spec()).put("hold", false);
      case RunEffect.CancelFailover(var name, _) ->
          ((ObjectNode) failover(name).spec()).put("cancel", true);
      case RunEffect.CreateRun _, RunEffect.CancelRun _ ->
          throw new AssertionError("only a site recovery has runs: " + effect);
      case RunEffect.CreateTest(var name, var spec) ->
          failovers.put(
              name, fact(name, Map.of(ApiGroups.RUN_UID, "run"), ResourceJson.write(spec)));
      case RunEffect.ReleaseTest(var name, _) ->
          failover(name).spec().withObject("/shared").put("hold", false);
      case RunEffect.DeleteTest(var name, _) -> failovers.remove(name);
      case RunEffect.StartHook start -> {
        started.add(start);
        jobs.put(
            start.job(),
            new HookState.Found(
                start.job(), "run", ProbeState.RUNNING, false, false, Optional.empty(), true));
      }
      case RunEffect.StopHook(_, var job, _) ->
          jobs.put(
              job,
              new HookState.Found(
                  job, "run", ProbeState.RUNNING, false, true, Optional.empty(), true));
      case RunEffect.CheckTarget check -> done.put(check, capacity.orElseThrow().problems());
      case RunEffect.Batch batch -> done.put(batch, List.of());
    }
  }

  void cancel() {
    run =
        newRun("run", "'plan':'shop','cancel':true,'type':'%s'".formatted(run.type()))
            .with(run.status());
    reconcile();
  }

  void exit(String hook, int code) {
    jobs.put(
        child(hook),
        new HookState.Found(
            child(hook),
            "run",
            code == 0 ? ProbeState.SUCCEEDED : ProbeState.FAILED,
            false,
            false,
            Optional.of(code),
            true));
    reconcile();
  }

  /** Lets time pass while a control plane attends to the run. */
  void pass(int seconds) {
    for (int left = seconds; left > 0; left -= 60) {
      now = now.plusSeconds(Math.min(60, left));
      reconcile();
    }
  }

  void hold(String group) {
    report(
        group,
        "{'conditions':[{'type':'Held','status':'True','reason':'Verified','message':'','lastTransitionTime':'2027-01-09T02:00:00Z'}]}");
  }

  protected void end(String group, String state) {
    if (state.equals("Completed") && !spec(group).path("dryRun").asBoolean()) {
      groups.put(group, new GroupState(Optional.of(WEST), true, false));
    }
    report(group, "{'state':'%s','message':'it has ended'}".formatted(state));
  }

  void report(String group, String status) {
    ((ObjectNode) failover(child(group)).status()).setAll(json(status));
    reconcile();
  }

  /** Returns the state and message of the decision. */
  String answer(@Nullable String user, String step, int attempt, Action action) {
    UserDecision decision =
        new UserDecision(
            "answer",
            "uid-" + run.decisions().size(),
            new RecoveryDecisionSpec("run", "run", step, attempt, action, "why"),
            Optional.ofNullable(user));
    RecoveryDecisionStatus status =
        Objects.requireNonNull(decide(decision).decisionStatuses().get("answer"));
    reconcile();
    return status.state() + " " + status.message();
  }

  ObjectNode spec(String group) {
    return (ObjectNode) failover(child(group)).spec();
  }

  String child(String group) {
    return run.steps().stream()
        .filter(step -> step.name().equals(group))
        .findFirst()
        .map(RecoveryRunStatus.Step::child)
        .orElseThrow();
  }

  /** The phase, the result if there is one, and the state of each step. */
  String progress() {
    return run.status().phase()
        + (run.hasEnded() ? " " + run.status().result() : "")
        + ": "
        + run.steps().stream()
            .map(step -> step.state().toString())
            .collect(Collectors.joining(" "));
  }

  private CustomResourceFact failover(String name) {
    return Objects.requireNonNull(failovers.get(name));
  }

  private static CustomResourceFact fact(
      String uid, Map<String, String> annotations, JsonNode spec) {
    return new CustomResourceFact(
        new ObjectMeta(uid, "1", 1, NOW, null, annotations), List.of(), spec, json("{}"));
  }

  protected static ObjectNode json(String text) {
    try {
      return (ObjectNode) ResourceJson.mapper().readTree(text.replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
