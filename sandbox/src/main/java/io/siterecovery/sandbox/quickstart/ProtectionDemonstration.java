package io.siterecovery.sandbox.quickstart;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.quickstart.FailoverWatch.Outcome;
import io.siterecovery.sandbox.quickstart.Plan.Group;
import io.siterecovery.sandbox.quickstart.Plan.Move;
import io.siterecovery.sandbox.quickstart.WatchReports.Observation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Protects a VM with the DRBD Operator, fails it over, and counts its guest's writes. */
record ProtectionDemonstration(
    World world,
    WebPage page,
    QuickstartOptions options,
    StateFolder state,
    CleanupStack cleanup,
    ProgressPrinter progress) {

  private static final Duration MAX = Duration.ofMinutes(5);
  private static final String NAMESPACE = "dr-deployment";
  private static final String VM = "production/web-server";
  private static final Group GROUP =
      new Group(
          ResourceKind.PROTECTION_GROUP,
          new Deployment("deployment", List.of("production"), "drbd-operator"),
          "production",
          "web",
          List.of("web-server"));

  /** Whether the VM was protected and failed over without losing a write. */
  boolean run() {
    state.subfolder("manifests");
    apply(Role.QUORUM, "drbd-replication-policy.yaml", ProtectionManifests.policy(NAMESPACE));
    WatchReports reports = new WatchReports();
    cleanup.hold(reports.watch(world.api(Role.QUORUM), ResourceKind.PROTECTION_REQUEST, NAMESPACE));
    apply(
        Role.QUORUM,
        "protect-web-server.yaml",
        ProtectionManifests.request(NAMESPACE, "web-server", "production"));
    boolean hasMoved = follow(reports) && move();
    long writes = world.hosts().writes().of(VM);
    List<String> lost = world.hosts().writes().lost();
    progress.line("");
    progress.line(
        "the web-server guest made %d writes; %s",
        writes, lost.isEmpty() ? "no writes were lost" : "LOST: " + lost);
    page.describe(progress);
    PgctlSetup.write(world, state).describe(progress, "status");
    commands();
    return hasMoved && lost.isEmpty();
  }

  private boolean move() {
    Move move = new Move(ResourceKind.FAILOVER, "web-failover", GROUP, "cluster2");
    SiteApi primary = world.api(Role.PRIMARY);
    WatchReports groups = new WatchReports();
    cleanup.hold(groups.watch(primary, GROUP.kind(), GROUP.namespace()));
    apply(Role.PRIMARY, "group.yaml", GROUP.manifest());
    new GroupWait(groups, progress)
        .until(new Plan(List.of(GROUP), move), world.processes().deadline(MAX));
    WatchReports moves = new WatchReports();
    cleanup.hold(moves.watch(primary, move.kind(), GROUP.namespace()));
    cleanup.hold(moves.watch(world.api(Role.QUORUM), move.kind(), NAMESPACE));
    apply(Role.PRIMARY, "failover.yaml", move.manifest());
    Outcome outcome =
        new FailoverWatch(move, moves, progress).follow(world.processes().deadline(MAX));
    progress.line(
        "failover %s after %.2f s: %s",
        outcome.completed() ? "completed" : "failed",
        ProgressPrinter.seconds(outcome.total()),
        outcome.message());
    return outcome.completed();
  }

  private void apply(Role role, String name, String manifest) {
    Path file = state.write("manifests/" + name, manifest);
    progress.line("");
    progress.line("$ kubectl apply -f %s", state.shown("manifests/" + name));
    progress.line(
        "%s", new Kubectl(world.api(role).kubeconfig()).run("apply", "-f", file.toString()));
  }

  private boolean follow(WatchReports reports) {
    ProgressDeadline end = world.processes().deadline(MAX);
    String shown = "";
    while (true) {
      Optional<Observation> next = reports.next(end);
      if (next.isEmpty()) {
        return false;
      }
      String phase = next.get().text("/status/phase");
      String words = phase + next.get().text("/status/step");
      if (phase.isEmpty() || words.equals(shown)) {
        continue;
      }
      shown = words;
      progress.log("%-16s %s", phase, next.get().text("/status/message"));
      if (phase.equals("Protected") || phase.equals("Failed")) {
        return phase.equals("Protected");
      }
    }
  }

  private void commands() {
    Path primary = state.shown("cluster1.kubeconfig");
    Path quorum = state.shown("quorum.kubeconfig");
    Move back = new Move(ResourceKind.FAILOVER, "web-failback", GROUP, "cluster1");
    state.write("manifests/failback.yaml", back.manifest());
    progress.line("");
    progress.line("  Try:");
    suggest(quorum, "get protect -n dr-deployment -o wide");
    // Without a quorum cluster, DRBDVolumes exist only in the VM's namespace.
    suggest(
        options.twoClusters() ? primary : quorum,
        "get drbdvolumes -n %s -l siterecovery.trilio.io/protected-vm=web-server"
            .formatted(options.twoClusters() ? GROUP.namespace() : NAMESPACE));
    suggest(primary, "get pvc -n production");
    suggest(primary, "apply -f " + state.shown("manifests/failback.yaml"));
    suggest(primary, "delete pg web -n production");
    suggest(quorum, "delete protect protect-web-server -n dr-deployment");
    progress.line("");
  }

  private void suggest(Path kubeconfig, String command) {
    progress.line("  kubectl --kubeconfig %s %s", kubeconfig, command);
  }
}
