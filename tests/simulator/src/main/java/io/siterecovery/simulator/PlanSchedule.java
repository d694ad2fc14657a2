package io.siterecovery.simulator;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.HookRules;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.oracle.PlanRules;
import io.siterecovery.simulator.oracle.TestFailoverRules;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.PlanSurroundings;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a plan of two stages, interrupted at one write at most. The first stage has one group
 * with a hook that fails once and an approval, the second has two groups. The target lacks room.
 */
final class PlanSchedule {

  /** What users and the world do during the run. */
  enum Course {
    /** A stranger approves first, then the approver. */
    APPROVED,
    /** The run is cancelled while the second stage is held. */
    CANCELLED,
    /** Replication fails while the first stage stops. */
    UNVERIFIABLE,
    /** The approval is rejected and retried. Then the run is cancelled. */
    REJECTED,
    /** The approval comes only after the holds have expired. */
    EXPIRED,
    /** A plain emergency Failover takes a held group. */
    PREEMPTED,
    /** The source is lost before an emergency run. */
    EMERGENCY,
    /** The source is lost while the first stage stops, and an emergency run takes over. */
    SUPERSEDED,
    /** A hook's owner withdraws consent after the run has started, and the step is skipped. */
    WITHDRAWN,
    /** The source is lost at the commit, and takes the target's DRBD quorum with it. */
    EVACUATED,
    /** While an emergency run waits for its approval, a user fails a later group over and back. */
    OVERTAKEN,
    /** The plan's schedule creates a test. */
    TEST
  }

  private static final String HOME = "dr-prod";
  private static final String OPERATOR_TIMEOUT = ApiGroups.PREFIX + "OPERATOR_TIMEOUT";
  private static final long SECOND = EventQueue.SECOND;
  private static final long TIMEOUT = 900 * SECOND;
  private static final long QUIET = 10 * SECOND;
  private static final long SEED = 1;
  private static final Pattern EXPIRED =
      Pattern.compile("no control plane (read|attended)|has expired|acquire the failover lock");

  private static final String PLAN =
      """
      {"suspend": {"namespaces": ["shop"]},
       "beforeStop": [{"name": "drain", "job": {"cronJob": "shop/drain"}}],
       "stages": [
         {"name": "data", "groups": [{"namespace": "shop", "name": "app1"}],
          "after": [{"name": "recover", "job": {"cronJob": "shop/recover"}, "retries": 1},
                    {"name": "dba", "approval": {"users": ["APPROVER"], "notRequester": true}}]},
         {"name": "web", "groups": [{"namespace": "shop", "name": "app2"}, {"namespace": "shop", "name": "app3"}]}],
       "verify": [{"name": "check", "job": {"cronJob": "shop/check"}, "when": {"types": ["planned", "emergency", "test"]}}],
       "afterRollback": [{"name": "undrain", "job": {"cronJob": "shop/undrain"}}]}
      """;

  private final Course course;
  private final boolean hasLongOutage;
  private final EventQueue events = new EventQueue();
  private final Layout layout;
  private final RunTrace trace;
  private final World world;
  private final ApiServer quorum;
  private final Network network;
  private final PlanSurroundings surroundings;

  /** The rules of failovers know nothing about copies, so a test has its own. */
  private final @Nullable Oracle oracle;

  private final @Nullable TestFailoverRules testRules;
  private final PlanRules rules;
  private final ControlPlane control;
  private final Interruption interruption;
  private @Nullable Violation first;
  private boolean disturbed;
  private long steps;

  PlanSchedule(Course course, int at, Mode how, Successor who, Bugs bugs, boolean traced) {
    this.course = course;
    hasLongOutage = who == Successor.LATE;
    layout = course == Course.EVACUATED ? Layout.of(3).withQuorumAtEast() : Layout.of(3);
    RandomSource random = new RandomSource(SEED);
    trace = new RunTrace(events, traced);
    world = new World(layout, events, random.fork(), trace);
    if (hasLongOutage) {
      world.delayFacts();
    }
    quorum = world.at(World.QUORUM);
    surroundings =
        new PlanSurroundings(
            world, events, List.of("drain", PlanSurroundings.FLAKY, "check", "undrain"));
    if (course == Course.TEST) {
      world.playLinstor();
    } else {
      surroundings.fillTarget();
    }
    oracle = course == Course.TEST ? null : new Oracle(world, events, trace);
    rules = new PlanRules(world, events, this::found);
    new HookRules(world, this::found);
    network = new Network(random.fork());
    interruption = new Interruption(events, at, how, who);
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(world, network, interruption, bugs)
                .seenBy(
                    oracle == null ? (_, _, _) -> called() : oracle::called,
                    oracle == null ? (_, _, _) -> {} : oracle.isolation()::published));
    testRules =
        oracle == null
            ? new TestFailoverRules(world, events, control::anyAtWork, this::found)
            : null;
    quorum.listen(course == Course.EVACUATED ? this::loseSourceAtCommit : this::disturb);
  }

  private void called() {
    if (testRules != null) {
      testRules.called();
    }
  }

  private void found(String rule, String what) {
    if (violation().isEmpty()) {
      first = new Violation(rule, what);
      trace.log("ORACLE", () -> rule + ": " + what);
    }
  }

  private Optional<Violation> violation() {
    return Optional.ofNullable(first)
        .or(() -> Optional.ofNullable(oracle).flatMap(Oracle::violation));
  }

  /** The outcome holds the final state, and the writes as the trace. */
  Outcome run() {
    world.letAgentsAct("prod");
    OrdererPolicy.of(OrdererPolicy.CENTRAL, List.of())
        .forEach(policy -> quorum.create(Author.SYSTEM, policy.kind(), policy.object()));
    createPlan();
    control.start();
    until(8 * SECOND);
    interruption.begin(control);
    if (course == Course.EMERGENCY) {
      loseSource();
    }
    if (course != Course.TEST) {
      createRun("first", course == Course.EMERGENCY || course == Course.OVERTAKEN);
    }
    long deadline = events.micros() + TIMEOUT;
    while (violation().isEmpty() && events.micros() < deadline && !isOver()) {
      until(events.micros() + SECOND);
      if (hasLongOutage) {
        List.of(ResourceKind.RECOVERY_RUN, ResourceKind.FAILOVER).forEach(this::repeatExpired);
      }
      quorum.list(ResourceKind.RECOVERY_RUN, HOME).forEach(this::answer);
      rules.checkSecond(control.anyAtWork());
    }
    rules.checkEnd();
    return new Outcome(
        interruption.writes().size(),
        violation(),
        steps,
        events.micros() / 1e6,
        Map.of(end(), 1),
        trace.lines().isEmpty() ? List.copyOf(interruption.writes()) : trace.lines());
  }

  private boolean isOver() {
    return quorum.list(ResourceKind.RECOVERY_RUN, HOME).findAny().isPresent()
        && quorum.list(ResourceKind.RECOVERY_RUN, HOME).allMatch(PlanSchedule::hasEnded)
        && (oracle == null
            || (oracle.end().open().isEmpty() && events.micros() - oracle.lastWrite() > QUIET));
  }

  private static boolean hasEnded(Stored request) {
    return !request.text("status", "state").isEmpty()
        && request.at("metadata", "finalizers").isEmpty();
  }

  /** A user's request that had not begun before a long outage expires, and the user repeats it. */
  private void repeatExpired(ResourceKind kind) {
    Author user = Author.ofUser("operator");
    for (Stored request : quorum.list(kind, HOME).filter(PlanSchedule::hasEnded).toList()) {
      if (course != Course.TEST
          && request.annotation(ApiGroups.RUN_UID).isEmpty()
          && EXPIRED.matcher(request.text("status", "message")).find()) {
        ObjectNode again = Objects.object(kind, HOME, request.key().name());
        for (String key : List.of(ApiGroups.ORDERED_BY, OPERATOR_TIMEOUT)) {
          if (!request.annotation(key).isEmpty()) {
            again.withObject("/metadata/annotations").put(key, request.annotation(key));
          }
        }
        again.set("spec", request.at("spec").deepCopy());
        quorum.delete(user, request.key(), request.uid());
        quorum.create(user, kind, again);
      }
    }
  }

  private void until(long micros) {
    while (violation().isEmpty() && events.step(micros)) {
      if (oracle != null) {
        oracle.checkStep();
      } else if (testRules != null) {
        testRules.checkStep();
      }
      steps++;
    }
  }

  private void loseSourceAtCommit(ApiServer.Change change) {
    Stored now = change.now();
    if (!disturbed && now != null && now.at("status", "committedAt").isTextual()) {
      disturbed = true;
      events.after(1, this::loseSource);
    }
  }

  /** Acts when the first stage is fenced, which is when the second one is held. */
  private void disturb(ApiServer.Change change) {
    Stored now = change.now();
    if (disturbed
        || now == null
        || !change.key().name().equals(layout.groups().getFirst().ownershipName())
        || !now.at("spec", "holder").has("moving")) {
      return;
    }
    disturbed = true;
    switch (course) {
      case CANCELLED -> events.after(1, this::cancel);
      case UNVERIFIABLE -> {
        world.replicationCut(true);
        events.after(200 * SECOND, () -> world.replicationCut(false));
      }
      case SUPERSEDED -> {
        events.after(1, this::loseSource);
        events.after(SECOND, () -> createRun("second", true));
      }
      case WITHDRAWN -> events.after(1, () -> surroundings.withdrawConsent(PlanSurroundings.FLAKY));
      case APPROVED, REJECTED, EXPIRED, PREEMPTED, EMERGENCY, EVACUATED, OVERTAKEN, TEST -> {}
    }
  }

  private void answer(Stored run) {
    String message = run.text("status", "message");
    for (JsonNode step : run.at("status", "steps")) {
      if (message.endsWith("action: Confirm")) {
        if (message.contains("step: " + step.path("name").asText() + ",")) {
          decide("operator", run, step, "Confirm");
        }
      } else if (step.path("paused").asBoolean()) {
        decide("operator", run, step, course == Course.WITHDRAWN ? "Skip" : "Retry");
      } else if (step.path("state").asText().equals("Waiting")) {
        answerApproval(run, step);
      }
    }
  }

  private void answerApproval(Stored run, JsonNode step) {
    boolean anyHeld = run.at("status", "steps").findValuesAsText("state").contains("Held");
    switch (course) {
      case APPROVED, CANCELLED, UNVERIFIABLE, WITHDRAWN, EVACUATED, TEST -> {
        if (decide("stranger", run, step, "Approve")) {
          decide(PlanRules.APPROVER, run, step, "Approve");
        }
      }
      case REJECTED -> {
        if (step.path("attempt").asInt() == 1) {
          decide(PlanRules.APPROVER, run, step, "Reject");
        } else {
          cancel();
        }
      }
      case EXPIRED -> {
        if (!anyHeld) {
          decide(PlanRules.APPROVER, run, step, "Approve");
        }
      }
      case PREEMPTED -> {
        if (hasPlainEmergencyEnded("plain", World.WEST)) {
          decide(PlanRules.APPROVER, run, step, "Approve");
        }
      }
      case OVERTAKEN -> {
        if (hasPlainEmergencyEnded("plain", World.WEST)
            && hasPlainEmergencyEnded("back", World.EAST)) {
          decide(PlanRules.APPROVER, run, step, "Approve");
        }
      }
      case EMERGENCY, SUPERSEDED -> decide("operator", run, step, "Skip");
    }
  }

  private boolean hasPlainEmergencyEnded(String name, String target) {
    Optional<Stored> plain = quorum.get(ResourceKind.FAILOVER, HOME, name);
    if (plain.isEmpty()) {
      ObjectNode failover = Objects.failover(HOME, name, layout.groups().getLast(), target, false);
      failover.withObject("/spec").put("failoverType", "emergency");
      quorum.create(Author.ofUser("operator"), ResourceKind.FAILOVER, failover);
    }
    return plain.filter(failover -> !failover.text("status", "state").isEmpty()).isPresent();
  }

  /**
   * Creates the decision once, and returns whether the control plane has answered it. A run that
   * needs a confirmation ignores other decisions, so they are made again after one.
   */
  private boolean decide(String user, Stored run, JsonNode step, String action) {
    String name =
        String.join(
            "-",
            run.key().name(),
            step.path("name").asText().replace('/', '.'),
            step.path("attempt").asText(),
            user,
            action,
            run.at("status", "decisions").findValuesAsText("action").contains("Confirm")
                ? "again"
                : "first");
    Optional<Stored> decision = quorum.get(ResourceKind.RECOVERY_DECISION, HOME, name);
    if (decision.isEmpty()) {
      ObjectNode object = signed(ResourceKind.RECOVERY_DECISION, name, user);
      object
          .putObject("spec")
          .put("run", run.key().name())
          .put("runUid", run.uid())
          .put("step", step.path("name").asText())
          .put("attempt", step.path("attempt").asInt())
          .put("action", action)
          .put("reason", "simulated");
      quorum.create(Author.ofUser(user), ResourceKind.RECOVERY_DECISION, object);
    }
    return decision.filter(found -> !found.text("status", "state").isEmpty()).isPresent();
  }

  private void createPlan() {
    ObjectNode plan = Objects.object(ResourceKind.RECOVERY_PLAN, HOME, "shop");
    try {
      plan.set(
          "spec",
          ResourceJson.mapper()
              .readTree(PLAN.replace("APPROVER", Author.ofUser(PlanRules.APPROVER).user())));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
    if (course == Course.TEST) {
      plan.withObject("/spec/testSchedule").put("cron", "1 0 * * *");
    }
    quorum.create(Author.ofUser("author"), ResourceKind.RECOVERY_PLAN, plan);
  }

  private void createRun(String name, boolean emergency) {
    ObjectNode run = signed(ResourceKind.RECOVERY_RUN, name, "operator");
    if (course == Course.EXPIRED) {
      run.withObject("/metadata/annotations").put(OPERATOR_TIMEOUT, "120");
    }
    run.putObject("spec")
        .put("plan", "shop")
        .put("targetCluster", World.WEST)
        .put("type", emergency ? "emergency" : "planned")
        .put("force", emergency);
    quorum.create(Author.ofUser("operator"), ResourceKind.RECOVERY_RUN, run);
  }

  private static ObjectNode signed(ResourceKind kind, String name, String user) {
    ObjectNode object = Objects.object(kind, HOME, name);
    object
        .withObject("/metadata/annotations")
        .put(ApiGroups.ORDERED_BY, Author.ofUser(user).user());
    return object;
  }

  private void cancel() {
    quorum.update(
        Author.ofUser("operator"),
        new ObjectKey(ResourceKind.RECOVERY_RUN, HOME, "first"),
        run -> run.withObject("/spec").put("cancel", true));
  }

  private void loseSource() {
    network.lost(World.EAST, true);
    world.reached(World.EAST, false);
    world.at(World.EAST).off(true);
    layout.nodes(World.EAST).forEach(world.hosts()::lose);
  }

  /** The final state, which must be the same with and without an interruption. */
  private String end() {
    List<String> end = new ArrayList<>();
    quorum
        .list(ResourceKind.RECOVERY_RUN, HOME)
        .forEach(run ->
            end.add(
                run.text("status", "state")
                    + " "
                    + run.text("status", "result")
                    + cause(run.text("status", "failure"))));
    for (String site : List.of(World.EAST, World.WEST)) {
      end.add(
          layout.groups().stream().filter(group -> rules.runsAt(group, site)).count()
              + " at "
              + site);
    }
    return String.join(", ", end);
  }

  private static String cause(String failure) {
    if (failure.contains("no control plane attended")) {
      return " after an outage";
    }
    return failure.contains("snapshot") ? " in a snapshot" : "";
  }
}
