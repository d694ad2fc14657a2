package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The invariants of runs from east to west, for a plan whose first stage has the first group and an
 * approval. They are checked against guests, ownerships and what users created.
 */
public final class PlanRules {

  public static final String APPROVER = "dba";

  /** Time for a plain emergency Failover to take the lock, including one paused instance. */
  private static final long RESCUE_WITHIN = 30 * EventQueue.SECOND;

  private final World world;
  private final ApiServer quorum;
  private final EventQueue events;
  private final BiConsumer<String, String> found;
  private final List<Group> groups;
  private final Map<String, Long> plainEmergencies = new TreeMap<>();

  public PlanRules(World world, EventQueue events, BiConsumer<String, String> found) {
    this.world = world;
    this.quorum = world.at(World.QUORUM);
    this.events = events;
    this.found = found;
    this.groups = world.layout().groups();
    quorum.listen(this::written);
    quorum.listen(new RunRules(world, found)::written);
    world.servers().forEach(server -> server.listen(this::hookStarted));
  }

  /** A check of a service that is not up proves nothing, and neither may its traffic return. */
  private void hookStarted(ApiServer.Change change) {
    if (change.before() != null
        || !change.key().kind().equals(ResourceKind.JOB)
        || quorum.list(ResourceKind.RECOVERY_RUN, null).anyMatch(PlanRules::isTest)) {
      return;
    }
    if (change.key().name().contains("-check-")) {
      requireAllAt(World.WEST, "RunResultIsTrue", "the service is being verified");
    } else if (change.key().name().contains("-undrain-")) {
      requireAllAt(World.EAST, "RollbackRestoresService", "the afterRollback hook starts");
    }
  }

  public boolean runsAt(Group group, String site) {
    return group.machines().stream()
        .allMatch(vm -> world.kubeVirt(site).guest(vm).filter(Guest::canWrite).isPresent());
  }

  private void written(ApiServer.Change change) {
    Stored before = change.before();
    Stored now = change.now();
    ResourceKind kind = change.key().kind();
    if (now == null) {
      return;
    }
    if (before == null && kind.equals(ResourceKind.FAILOVER)) {
      created(now);
    } else if (before != null && kind.equals(ResourceKind.RECOVERY_RUN)) {
      runChanged(before, now);
    } else if (before != null
        && kind.equals(ResourceKind.GROUP_OWNERSHIP)
        && !before.at("spec", "holder").equals(now.at("spec", "holder"))) {
      Group group =
          groups.stream()
              .filter(g -> g.ownershipName().equals(now.key().name()))
              .findFirst()
              .orElseThrow();
      quorum
          .get(ResourceKind.FAILOVER, now.key().namespace(), now.text("spec", "operationName"))
          .flatMap(this::runOf)
          .ifPresent(run -> moved(run, group, now));
    }
  }

  private void created(Stored failover) {
    Optional<Stored> run = runOf(failover);
    if (run.isEmpty()) {
      plainEmergencies.put(failover.key().name(), events.micros());
    } else if (!failover.at("spec", "dryRun").asBoolean()
        && !run.get()
            .at("status", "steps")
            .findValuesAsText("child")
            .contains(failover.key().name())) {
      found.accept(
          "OneObjectPerAttempt", failover.key() + " is not the Failover of a stored attempt");
    }
  }

  private void moved(Stored run, Group group, Stored ownership) {
    boolean first = group.equals(groups.getFirst());
    if (ownership.at("spec", "holder").has("moving")) {
      if (first
          && !isCommitted(run)
          && groups.stream().skip(1).anyMatch(client -> runsAt(client, World.EAST))) {
        found.accept("StageOrder", group + " stops while a later stage still runs");
      }
    } else if (ownership.text("spec", "holder", "at").equals(World.WEST)) {
      if (!isCommitted(run)) {
        found.accept("CommitPrecedesTransfer", group + " was transferred before the commit");
      } else if (!first && !runsAt(groups.getFirst(), World.WEST)) {
        found.accept("StageOrder", group + " was transferred before the first stage runs");
      } else if (!first && !isApproved(run)) {
        found.accept("ApprovalPrecedesTransfer", group + " was transferred without the approval");
      }
    }
  }

  private boolean isApproved(Stored run) {
    return run.at("spec", "cancel").asBoolean()
        || quorum
            .list(ResourceKind.RECOVERY_DECISION, null)
            .filter(decision ->
                decision.text("spec", "runUid").equals(run.uid())
                    && decision.text("spec", "step").equals("dba"))
            .anyMatch(decision ->
                decision.text("spec", "action").equals("Skip")
                    ? isEmergency(run)
                    : decision.text("spec", "action").equals("Approve")
                        && decision
                            .annotation(ApiGroups.ORDERED_BY)
                            .equals(Author.ofUser(APPROVER).user()));
  }

  private void runChanged(Stored before, Stored run) {
    if (!isCommitted(before) && isCommitted(run) && !isEmergency(run) && !isTest(run)) {
      groups.stream()
          .filter(group -> runsAt(group, World.EAST) || !hasBeenVerified(run, group))
          .forEach(group ->
              found.accept(
                  "CommitPrecedesTransfer",
                  "committed before " + group + " was stopped and verified"));
    }
    if (before.text("status", "state").isEmpty()
        && run.text("status", "state").equals("Completed")) {
      requireAllAt(
          isTest(run) ? World.EAST : World.WEST, "RunResultIsTrue", "the run has completed");
    }
    if (before.text("status", "state").isEmpty()
        && run.text("status", "result").equals("RolledBack")) {
      requireAllAt(World.EAST, "RollbackRestoresService", "the run was rolled back");
    }
  }

  /** A new instance repeats the verification, so a Failover may be between two of them. */
  private boolean hasBeenVerified(Stored run, Group group) {
    return quorum
        .list(ResourceKind.FAILOVER, null)
        .filter(failover ->
            failover.annotation(ApiGroups.RUN_UID).equals(run.uid())
                && failover.text("spec", "protectionGroup").equals(group.name()))
        .anyMatch(failover -> failover.text("status", "step").equals("Proving"));
  }

  private void requireAllAt(String site, String rule, String claim) {
    groups.stream()
        .filter(group -> !runsAt(group, site))
        .forEach(group ->
            found.accept(rule, "%s, but %s does not run at %s".formatted(claim, group, site)));
  }

  /** No run may refuse or delay a plain emergency Failover, once a control plane can act on it. */
  public void checkSecond(boolean controlPlaneWorks) {
    if (!controlPlaneWorks) {
      plainEmergencies.replaceAll((_, _) -> events.micros());
    }
    plainEmergencies.forEach((name, since) -> {
      Stored failover = quorum.get(ResourceKind.FAILOVER, "dr-prod", name).orElseThrow();
      boolean waiting = failover.at("status", "operation", "closedEpoch").isMissingNode();
      if (failover.text("status", "state").equals("Failed")
          || (waiting && events.micros() - since > RESCUE_WITHIN)) {
        found.accept(
            "RunsNeverBlockEmergencies",
            "the plain emergency Failover is blocked: " + failover.text("status", "message"));
      }
    });
  }

  public void checkEnd() {
    quorum
        .list(ResourceKind.RECOVERY_RUN, null)
        .filter(run ->
            run.text("status", "state").isEmpty() || !run.at("metadata", "finalizers").isEmpty())
        .forEach(run ->
            found.accept(
                "OperationsEnd", run.key() + " has not ended: " + run.text("status", "message")));
    groups.stream()
        .filter(group -> !runsAt(group, World.EAST) && !runsAt(group, World.WEST))
        .forEach(group -> found.accept("RollbackRestoresService", group + " runs nowhere"));
  }

  private Optional<Stored> runOf(Stored failover) {
    return quorum
        .list(ResourceKind.RECOVERY_RUN, null)
        .filter(run -> run.uid().equals(failover.annotation(ApiGroups.RUN_UID)))
        .findFirst();
  }

  private static boolean isCommitted(Stored run) {
    return run.at("status", "committedAt").isTextual();
  }

  private static boolean isTest(Stored run) {
    return run.text("spec", "type").equals("test");
  }

  private static boolean isEmergency(Stored run) {
    return run.text("spec", "type").equals("emergency");
  }
}
