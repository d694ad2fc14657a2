package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tests.scenarios.Layout.Trait;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/** The steps of the scenarios in which VMs leave a node of the primary site. */
final class NodeSteps {

  private final Trial trial;
  private final Testbed bed;
  private final Vms vms;

  NodeSteps(Trial trial) {
    this.trial = trial;
    bed = trial.bed();
    vms = trial.vms(Site.PRIMARY);
  }

  void migrate() {
    Predicate<Layout> migratable = layout -> layout.has(Trait.LIVE_MIGRATABLE);
    Function<Layout, JsonNode> before = vms.instances();
    Map<Layout, String> migrations = new HashMap<>();
    bed.layouts().stream().filter(migratable).forEach(l -> migrations.put(l, vms.migrate(l)));
    trial.until(
        "migrated",
        () ->
            trial.each(layout ->
                Optional.ofNullable(migrations.get(layout))
                    .flatMap(name -> unfinished(layout, name))));
    awaitRunning("running on another node", migratable, onAnotherNode(before));
    trial.settle();
    expectNoRestart(before, _ -> true);
  }

  private Optional<String> unfinished(Layout layout, String migration) {
    JsonNode found =
        bed.clusters().find(Site.PRIMARY, ResourceKind.LIVE_MIGRATION, migration).orElseThrow();
    String phase = Vms.phase(found);
    if (phase.equals("Failed")) {
      String reason = found.at("/status/migrationState/failureReason").asText("no reason given");
      trial.abandonAt(Map.of(layout, "the live migration failed: " + reason));
    }
    return phase.equals("Succeeded")
        ? Optional.empty()
        : Optional.of(
            "the migration is " + (phase.isEmpty() ? "new" : phase) + vms.lastWarning(layout));
  }

  void reboot() {
    Function<Layout, JsonNode> before = vms.instances();
    String node = Vms.node(before.apply(bed.layouts().getFirst()));
    Predicate<Layout> hit = layout -> Vms.node(before.apply(layout)).equals(node);
    trial.inject(new Fault.NodePower(Site.PRIMARY, node));
    trial.until(
        "stopped by the power cut",
        () -> {
          Instant since = Instant.now();
          bed.session().last(bed.session().pace().frozenAfter());
          return trial.each(layout ->
              hit.test(layout)
                      && bed.disks().acknowledgedSince(since, layout, Site.PRIMARY) > 0
                      && isSame(before, layout, vms.instances().apply(layout))
                  ? Optional.of("the guest writes")
                  : Optional.empty());
        });
    trial.repair();
    awaitRunning("restarted", hit, (layout, now) -> !isSame(before, layout, now));
    returnToReplicas(before);
  }

  /** Evicts only the pods of the suite's namespace. */
  void drain() {
    Function<Layout, JsonNode> before = vms.instances();
    Layout first =
        bed.layouts().stream()
            .filter(layout -> layout.has(Trait.MOVABLE))
            .findFirst()
            .orElse(bed.layouts().getFirst());
    String node = Vms.node(before.apply(first));
    Predicate<Layout> hit = layout -> Vms.node(before.apply(layout)).equals(node);
    trial.broken().cordon(Site.PRIMARY, node);
    trial.until("evicted from " + node, () -> evictFrom(node));
    awaitRunning(
        "running on another node",
        hit.and(layout -> layout.has(Trait.MOVABLE)),
        onAnotherNode(before));
    expectNoRestart(before, hit.negate().or(layout -> layout.has(Trait.LIVE_MIGRATABLE)));
    trial.repair();
    returnToReplicas(before);
  }

  private Map<Layout, String> evictFrom(String node) {
    Map<Layout, String> left = new HashMap<>();
    for (JsonNode pod : vms.pods()) {
      if (pod.at("/spec/nodeName").asText().equals(node)) {
        String response = Clusters.name(pod) + ": " + vms.evict(pod);
        left.putAll(trial.each(layout -> Vms.launched(pod, layout).map(_ -> response)));
      }
    }
    return left;
  }

  /** With quorum, a VM's node decides how it recovers, so the next scenario needs it back. */
  private void returnToReplicas(Function<Layout, JsonNode> before) {
    trial.settle();
    Function<Layout, JsonNode> now = vms.instances();
    List<Layout> away =
        bed.layouts().stream()
            .filter(layout -> layout.has(Trait.QUORUM))
            .filter(layout -> onAnotherNode(before).test(layout, now.apply(layout)))
            .toList();
    if (!away.isEmpty()) {
      away.forEach(vms::restart);
      awaitRunning(
          "restarted on the previous node", away::contains, onAnotherNode(before).negate());
    }
  }

  void expectNoRestart(Function<Layout, JsonNode> before, Predicate<Layout> unaffected) {
    Function<Layout, JsonNode> now = vms.instances();
    bed.layouts().stream()
        .filter(unaffected)
        .forEach(l -> trial.expect(l, isSame(before, l, now.apply(l)), "the VM restarted"));
  }

  /** Waits until these layouts have a running VMI that passes the test, and their guests write. */
  private void awaitRunning(
      String what, Predicate<Layout> wanted, BiPredicate<Layout, JsonNode> test) {
    trial.until(
        what,
        () -> {
          Function<Layout, JsonNode> instances = vms.instances();
          return trial.each(layout -> {
            JsonNode vmi = instances.apply(layout);
            boolean met = Vms.phase(vmi).equals("Running") && test.test(layout, vmi);
            return met || !wanted.test(layout)
                ? Optional.empty()
                : Optional.of(vms.describe(layout));
          });
        });
    trial.awaitWrites(Site.PRIMARY, wanted);
  }

  private static BiPredicate<Layout, JsonNode> onAnotherNode(Function<Layout, JsonNode> before) {
    return (layout, now) -> !Vms.node(now).equals(Vms.node(before.apply(layout)));
  }

  private static boolean isSame(Function<Layout, JsonNode> before, Layout layout, JsonNode now) {
    return Clusters.uid(now).equals(Clusters.uid(before.apply(layout)));
  }
}
