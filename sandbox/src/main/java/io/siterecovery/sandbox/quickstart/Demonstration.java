package io.siterecovery.sandbox.quickstart;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.quickstart.FailoverWatch.Outcome;
import io.siterecovery.sandbox.quickstart.Plan.Group;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Applies groups and a planned failover with kubectl, and prints the progress. */
record Demonstration(
    World world,
    WebPage page,
    QuickstartOptions options,
    StateFolder state,
    CleanupStack cleanup,
    ProgressPrinter progress) {

  private static final Duration GROUPS_READY = Duration.ofMinutes(2);
  private static final Duration FAILOVER_END = Duration.ofSeconds(330);

  /** Whether the failover completed. */
  boolean run() {
    Plan plan = Plan.of(options);
    Kubectl kubectl = new Kubectl(world.api(Role.PRIMARY).kubeconfig());
    WatchReports groups = new WatchReports();
    watchGroups(groups, plan);
    apply(kubectl, plan);
    new GroupWait(groups, progress).until(plan, world.processes().deadline(GROUPS_READY));
    progress.log("ready in %.1f s", ProgressPrinter.seconds(progress.sinceStart()));

    WatchReports sightings = new WatchReports();
    watchMove(sightings, plan.move());
    Path manifest = state.write("manifests/failover.yaml", plan.move().manifest());
    progress.line("");
    progress.line("$ kubectl apply -f %s", state.shown("manifests/failover.yaml"));
    progress.line("%s", kubectl.run("apply", "-f", manifest.toString()));
    Outcome outcome =
        new FailoverWatch(plan.move(), sightings, progress)
            .follow(world.processes().deadline(FAILOVER_END.plus(options.longestDelay())));
    new Summary(plan, page, PgctlSetup.write(world, state), options, state, progress)
        .print(outcome);
    return outcome.completed();
  }

  private void apply(Kubectl kubectl, Plan plan) {
    state.subfolder("manifests");
    if (options.groups() > 0) {
      StringBuilder all = new StringBuilder();
      plan.groups().forEach(group -> all.append("---\n").append(group.manifest()));
      Path file = state.write("manifests/groups.yaml", all.toString());
      kubectl.run("apply", "-f", file.toString());
      progress.log("%d groups applied", plan.groups().size());
      return;
    }
    for (Group group : plan.groups()) {
      Path file =
          state.write(
              "manifests/%s-%s.yaml".formatted(group.namespace(), group.name()), group.manifest());
      progress.log("%s", kubectl.run("apply", "-f", file.toString()));
    }
  }

  private void watchGroups(WatchReports sightings, Plan plan) {
    record Place(ResourceKind kind, String namespace) {}
    Set<Place> locations = new LinkedHashSet<>();
    plan.groups().forEach(group -> locations.add(new Place(group.kind(), group.namespace())));
    for (Place location : locations) {
      cleanup.hold(sightings.watch(world.api(Role.PRIMARY), location.kind(), location.namespace()));
    }
  }

  private void watchMove(WatchReports sightings, Plan.Move move) {
    String namespace = move.group().namespace();
    SiteApi primary = world.api(Role.PRIMARY);
    cleanup.hold(sightings.watch(primary, move.kind(), namespace));
    cleanup.hold(
        sightings.watch(
            world.api(Role.QUORUM), ResourceKind.FAILOVER, move.group().deployment().namespace()));
    for (SiteApi site : List.of(primary, world.api(Role.DR))) {
      cleanup.hold(sightings.watch(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace));
    }
  }
}
