package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.quickstart.FailoverWatch.Outcome;
import io.siterecovery.sandbox.quickstart.Plan.Group;
import io.siterecovery.sandbox.quickstart.Plan.Move;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Takes a writing VM through its whole life with the DRBD Operator: protection, failover, failback
 * and removal of the protection. On the way, nodes and a site lose power and the operator is
 * killed.
 */
record OperatorDrill(
    World world, StateFolder state, CleanupStack cleanup, ProgressPrinter progress) {

  static final TenantLayout TENANTS =
      TenantLayout.ofDrbdOperator("deployment", "production", "database");

  private static final String NAMESPACE = "dr-deployment";
  private static final String VM = "database";
  private static final String REQUEST = "protect-" + VM;
  private static final Group GROUP =
      new Group(
          ResourceKind.PROTECTION_GROUP,
          TENANTS.deployments().getFirst(),
          "production",
          "ledger",
          List.of(VM));

  private static final Duration STEP_LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int WRITES_PER_STEP = 5;

  /**
   * @throws QuickstartFailure at the first step that fails, or after which a write is missing
   */
  void run() {
    writesAt(Role.PRIMARY, "on its own disk");
    protect();

    reboot(field(volume(Role.DR), "/status/nodeName"));
    apply(Role.PRIMARY, "group.yaml", GROUP.manifest());
    move("failover", Role.DR);

    killOperator();
    writesAt(Role.DR, "without the operator");
    reboot(field(volume(Role.DR), "/status/nodeName"));
    startOperator();
    writesAt(Role.DR, "after its node lost power");

    move("failback", Role.PRIMARY);

    losePrimarySite();
    move("second-failback", Role.PRIMARY);
    unprotect();
  }

  private void losePrimarySite() {
    awaitReplication();
    world.hardware().powerOff(Role.PRIMARY);
    progress.log("%s lost power", Role.PRIMARY.cluster());
    Move move = new Move(ResourceKind.FAILOVER, "emergency", GROUP, Role.DR.cluster());
    apply(
        Role.DR, "emergency.yaml", move.manifest().replace("planned", "emergency\n  force: true"));
    Supplier<JsonNode> failover = () -> find(Role.DR, move.kind(), GROUP.namespace(), move.name());
    await("the emergency failover", failover, f -> !field(f, "/status/state").isEmpty());
    if (!is(failover.get(), "/status/state", "Completed")) {
      throw new QuickstartFailure(
          "the emergency failover failed: " + field(failover.get(), "/status/message"));
    }
    writesAt(Role.DR, "after the emergency failover");
    world.hardware().powerOn(Role.PRIMARY);
    progress.log("%s has power again", Role.PRIMARY.cluster());
  }

  private void protect() {
    apply(Role.QUORUM, "policy.yaml", ProtectionManifests.policy(NAMESPACE));
    apply(
        Role.QUORUM, "request.yaml", ProtectionManifests.request(NAMESPACE, VM, GROUP.namespace()));
    await(
        "the cutover",
        this::request,
        r -> !field(r, "/status/step").isEmpty() || is(r, "/status/phase", "Protected"));
    killOperator();
    startOperator();
    await("the protection", this::request, r -> is(r, "/status/phase", "Protected"));
    writesAt(Role.PRIMARY, "protected");
  }

  private void unprotect() {
    String resource = field(volume(Role.PRIMARY), "/status/drbdResource");
    kubectl(Role.PRIMARY, "delete", "pg", GROUP.name(), "-n", GROUP.namespace(), "--wait=false");
    await("the removal of the group", this::group, JsonNode::isMissingNode);
    kubectl(Role.QUORUM, "delete", "protect", REQUEST, "-n", NAMESPACE, "--wait=false");
    await("the removal of the protection", this::request, JsonNode::isMissingNode);
    for (Role site : List.of(Role.PRIMARY, Role.DR)) {
      await(
          "the removal of DRBD",
          () -> site.nodes().stream().filter(node -> hosts().hasDisk(node, resource)).toList(),
          List::isEmpty);
    }
    writesAt(Role.PRIMARY, "unprotected");
  }

  private void move(String name, Role target) {
    awaitReplication();
    Move move = new Move(ResourceKind.FAILOVER, name, GROUP, target.cluster());
    WatchReports reports = new WatchReports();
    cleanup.hold(reports.watch(world.api(Role.PRIMARY), move.kind(), GROUP.namespace()));
    apply(Role.PRIMARY, name + ".yaml", move.manifest());
    Outcome outcome =
        new FailoverWatch(move, reports, progress).follow(world.processes().deadline(STEP_LIMIT));
    if (!outcome.completed()) {
      throw new QuickstartFailure("the %s failed: %s".formatted(name, outcome.message()));
    }
    writesAt(target, "after the " + name);
  }

  /** After a reboot the statuses may be old, so DRBD is asked first. */
  private void awaitReplication() {
    for (Role site : List.of(Role.PRIMARY, Role.DR)) {
      JsonNode volume = volume(site);
      List<String> ask =
          List.of("drbdsetup", "events2", "--now", field(volume, "/status/drbdResource"));
      await(
          "the replication",
          () -> String.join(" ", hosts().run(field(volume, "/status/nodeName"), ask).stdout()),
          events -> events.contains("replication:Established peer-disk:UpToDate"));
    }
    await(
        "a healthy group",
        this::group,
        g -> is(g, "/status/state", "Active") && is(g, "/status/replicationHealth", "Healthy"));
  }

  /** Waits until the VM has checked its disk and written to it. */
  private void writesAt(Role site, String when) {
    await(
        "the VM at " + site.cluster(),
        () -> find(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, GROUP.namespace(), VM),
        vmi -> is(vmi, "/status/phase", "Running"));
    Supplier<Long> written = () -> hosts().writes().of(GROUP.namespace() + "/" + VM);
    long before = written.get();
    await("the VM's writes", written, now -> now >= before + WRITES_PER_STEP);
    List<String> lost = hosts().writes().lost();
    if (!lost.isEmpty()) {
      throw new QuickstartFailure("%s: %s".formatted(when, String.join("; ", lost)));
    }
    progress.log(
        "the VM writes at %s, %s: %d blocks, none missing", site.cluster(), when, written.get());
  }

  private void reboot(String node) {
    world.hardware().powerOff(node);
    world.hardware().powerOn(node);
    progress.log("%s lost power and has booted again", node);
  }

  private void killOperator() {
    world.operator().silent(true);
    progress.log("the operator is killed at both sites");
  }

  private void startOperator() {
    world.operator().silent(false);
    progress.log("the operator runs again");
  }

  private <T> void await(String what, Supplier<T> observe, Predicate<T> done) {
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollInterval(POLL_INTERVAL)
          .atMost(STEP_LIMIT)
          .until(observe::get, done);
    } catch (ConditionTimeoutException _) {
      T observed = observe.get();
      throw new QuickstartFailure(
          "timed out after %d s waiting for %s; last seen: %s"
              .formatted(
                  STEP_LIMIT.toSeconds(),
                  what,
                  observed instanceof JsonNode object ? object.path("status") : observed));
    }
  }

  private void apply(Role role, String name, String manifest) {
    Path file = state.write("manifests/" + name, manifest);
    kubectl(role, "apply", "-f", file.toString());
  }

  private void kubectl(Role role, String... arguments) {
    progress.log("%s", new Kubectl(world.api(role).kubeconfig()).run(arguments));
  }

  private JsonNode request() {
    return find(Role.QUORUM, ResourceKind.PROTECTION_REQUEST, NAMESPACE, REQUEST);
  }

  private JsonNode group() {
    return find(Role.PRIMARY, GROUP.kind(), GROUP.namespace(), GROUP.name());
  }

  /** The VM has one disk, so a site has one DRBDVolume. */
  private JsonNode volume(Role site) {
    String name =
        new Kubectl(world.api(site).kubeconfig())
            .run(
                "get",
                "drbdvolumes",
                "-n",
                GROUP.namespace(),
                "-o",
                "jsonpath={.items[0].metadata.name}");
    return find(site, ResourceKind.DRBD_VOLUME, GROUP.namespace(), name);
  }

  private JsonNode find(Role site, ResourceKind kind, String namespace, String name) {
    return world.api(site).find(kind, namespace, name).orElse(MissingNode.getInstance());
  }

  private DrbdHosts hosts() {
    return world.hosts();
  }

  private static boolean is(JsonNode object, String pointer, String value) {
    return field(object, pointer).equals(value);
  }

  private static String field(JsonNode object, String pointer) {
    return object.at(pointer).asText("");
  }
}
