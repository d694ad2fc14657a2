package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.PlanSurroundings;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The invariants of what runs do at the sites: their hooks, suspensions and test copies. */
public final class HookRules {

  private final World world;
  private final BiConsumer<String, String> found;

  /** The idempotency key of each run's step. */
  private final Map<String, String> keys = new HashMap<>();

  public HookRules(World world, BiConsumer<String, String> found) {
    this.world = world;
    this.found = found;
    world.servers().forEach(server -> server.listen(this::written));
  }

  private void written(ApiServer.Change change) {
    Stored before = change.before();
    Stored now = change.now();
    ResourceKind kind = change.key().kind();
    if (now == null || !change.author().ours()) {
      return;
    }
    if (before == null && kind.equals(ResourceKind.JOB)) {
      runs()
          .filter(run -> run.uid().equals(now.text("metadata", "labels", ApiGroups.RUN_UID)))
          .forEach(run -> started(change.server(), run, now));
    } else if (before == null && kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      copies()
          .filter(copy -> !copy.key().namespace().equals(now.key().namespace()))
          .forEach(copy ->
              found.accept("HooksStayInTestNetwork", now.key() + " cannot reach " + copy.key()));
    } else if (kind.equals(ResourceKind.VIRTUAL_MACHINE)
        && now.key().name().equals(PlanSurroundings.NOT_OFFERED)) {
      found.accept(
          "HooksNeedConsent", now.key() + " was changed, although its owner has not offered it");
    } else if (before != null
        && kind.equals(ResourceKind.RECOVERY_RUN)
        && before.text("status", "state").isEmpty()) {
      ended(now);
    }
  }

  private void started(ApiServer site, Stored run, Stored job) {
    JsonNode container = job.at("spec", "template", "spec", "containers").get(0);
    String hook = container.path("name").asText();
    if (site.get(ResourceKind.CRON_JOB, job.key().namespace(), hook)
        .filter(owner -> owner.annotation(ApiGroups.HOOK_FOR).equals("prod/shop"))
        .isEmpty()) {
      found.accept("HooksNeedConsent", job.key() + " runs without the consent of its CronJob");
    }
    if (!run.at("status")
        .findValuesAsText("child")
        .contains(job.key().namespace() + "/" + job.key().name())) {
      found.accept("OneObjectPerAttempt", job.key() + " is not the Job of a stored attempt");
    }
    if (site.list(ResourceKind.JOB, job.key().namespace())
        .anyMatch(other ->
            !other.key().equals(job.key())
                && other.text("metadata", "labels", ApiGroups.RUN_UID).equals(run.uid())
                && other.at("status").isMissingNode()
                && !run.at("status", "failure").isTextual())) {
      found.accept("StageOrder", job.key() + " starts while another hook of the run is running");
    }
    String key =
        container
            .path("env")
            .valueStream()
            .filter(one -> one.path("name").asText().equals("RECOVERY_IDEMPOTENCY_KEY"))
            .findFirst()
            .orElseThrow()
            .path("value")
            .asText();
    if (!keys.computeIfAbsent(run.uid() + hook, _ -> key).equals(key)) {
      found.accept(
          "OneObjectPerAttempt",
          job.key() + " has another idempotency key than an earlier attempt");
    }
    if (run.text("spec", "type").equals("test") && !hook.equals("check")) {
      found.accept(
          "HooksStayInTestNetwork", "the test runs " + job.key() + ", which acts on production");
    }
  }

  private void ended(Stored run) {
    String result = run.text("status", "result");
    Optional<Stored> offered =
        world
            .at(World.WEST)
            .get(
                ResourceKind.VIRTUAL_MACHINE, PlanSurroundings.NAMESPACE, PlanSurroundings.OFFERED);
    boolean suspended = offered.filter(PlanSurroundings::isHalted).isPresent();
    if (result.equals("RolledBack") && suspended) {
      found.accept(
          "RollbackRestoresService", "the run was rolled back, but a VM is still suspended");
    }
    if (result.equals("RolledBack") && !hasSucceeded(run, World.EAST, "undrain")) {
      found.accept(
          "RollbackRestoresService", "the run was rolled back without its afterRollback hook");
    }
    if (result.equals("Verified") && !hasSucceeded(run, World.WEST, "check")) {
      found.accept("RunResultIsTrue", "the run is Verified, but its check has not succeeded");
    }
    if (result.equals("Verified") && offered.isPresent() && !suspended) {
      found.accept("RunResultIsTrue", "the run is Verified, but has not made room for its VMs");
    }
    if (!result.isEmpty() && run.text("spec", "type").equals("test")) {
      Stream.concat(
              copies(),
              Stream.of(ResourceKind.TEST_FAILOVER, ResourceKind.NAMESPACE)
                  .flatMap(kind -> world.servers().flatMap(server -> server.list(kind, null)))
                  .filter(o -> !isProductionNamespace(o))
                  .filter(left ->
                      left.key().name().equals("dr-test-isolated")
                          || !left.annotation(ApiGroups.RUN_UID).isEmpty()))
          .forEach(left ->
              found.accept("TestCleansUp", "the test has ended, but has left " + left.key()));
    }
  }

  private boolean hasSucceeded(Stored run, String site, String hook) {
    return world
        .at(site)
        .list(ResourceKind.JOB, PlanSurroundings.NAMESPACE)
        .filter(job ->
            job.text("metadata", "labels", ApiGroups.RUN_UID).equals(run.uid())
                && job.key().name().contains("-" + hook + "-"))
        .anyMatch(job -> job.at("status").findValuesAsText("type").equals(List.of("Complete")));
  }

  private Stream<Stored> copies() {
    return world
        .at(World.WEST)
        .list(ResourceKind.VIRTUAL_MACHINE, null)
        .filter(vm -> !vm.text("metadata", "labels", ApiGroups.TEST_LABEL).isEmpty());
  }

  private Stream<Stored> runs() {
    return world.at(World.QUORUM).list(ResourceKind.RECOVERY_RUN, null);
  }

  private boolean isProductionNamespace(Stored object) {
    return object.key().kind().equals(ResourceKind.NAMESPACE)
        && world.layout().groups().stream()
            .anyMatch(group -> group.namespace().equals(object.key().name()));
  }
}
