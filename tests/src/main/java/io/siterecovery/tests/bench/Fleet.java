package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.tenants.core.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Onboarded deployments on the same two sites, whose groups are protected and running. */
final class Fleet implements AutoCloseable {

  static final String PRIMARY = "cluster1";
  static final String DR = "cluster2";
  static final String QUORUM = "cluster3";
  static final String API = "/apis/siterecovery.trilio.io/v1alpha1/";

  private static final int MAX_GROUP_SIZE = 256;
  private static final int MAX_DRY_RUNS = 20;

  /**
   * @param deployment also the namespace of the group
   * @param number within its deployment, from 1
   */
  record Group(String deployment, int number, int size) {

    String name() {
      return "group-" + number;
    }

    List<String> vms() {
      return IntStream.rangeClosed(1, size).mapToObj(vm -> name() + "-vm-" + vm).toList();
    }

    private String failoverKey(String prefix) {
      return "dr-" + deployment + "/" + prefix + "-" + name();
    }
  }

  private final EmbeddedWorld world;
  private final List<Group> groups = new ArrayList<>();
  private final Map<String, BareApi> apis = new LinkedHashMap<>();
  private int requests;

  private Fleet(EmbeddedWorld world) {
    this.world = world;
  }

  /**
   * @param clusters folder of the kubeconfigs to use instead of embedded API servers
   * @param sizes the number of VMs in each group of a deployment
   */
  static Fleet start(Optional<Path> clusters, int deployments, List<Integer> sizes, Duration boot)
      throws IOException {
    sizes.forEach(size -> Bench.requireRange("--vms", size, 1, MAX_GROUP_SIZE));
    Bench.requireRange(
        "the number of VMs in a deployment",
        sizes.stream().mapToInt(Integer::intValue).sum(),
        1,
        Limits.VIRTUAL_MACHINES);
    Path folder = BenchFolders.folder("bench");
    System.setProperty("site-recovery.log", folder.resolve("sandbox.log").toString());
    Fleet fleet =
        new Fleet(
            EmbeddedWorld.withTenants(folder, Bench.home(), clusters, deployments, sizes, boot));
    for (int number = 1; number <= sizes.size(); number++) {
      for (int deployment = 1; deployment <= deployments; deployment++) {
        fleet.groups.add(new Group("tenant-" + deployment, number, sizes.get(number - 1)));
      }
    }
    try {
      if (sizes.size() > Limits.GROUPS) {
        fleet.allowGroups(sizes.size());
      }
      Duration took = Bench.timed(fleet::protect);
      System.out.printf("%d groups protected after %d s%n", fleet.groups.size(), took.toSeconds());
      return fleet;
    } catch (RuntimeException e) {
      fleet.close();
      throw e;
    }
  }

  /** One deployment on embedded API servers, with guests that boot and stop instantly. */
  static Fleet start(int groups, int vms) throws IOException {
    Bench.requireRange("--groups", groups, 1, Limits.VIRTUAL_MACHINES);
    return start(Optional.empty(), 1, Collections.nCopies(groups, vms), Duration.ZERO);
  }

  EmbeddedWorld world() {
    return world;
  }

  /** All groups, in round-robin order across the deployments. */
  List<Group> groups() {
    return groups;
  }

  BareApi api(String cluster) {
    return apis.computeIfAbsent(cluster, _ -> new BareApi(world.kubeconfig(cluster)));
  }

  private void allowGroups(int limit) {
    for (String deployment : groups.stream().map(Group::deployment).distinct().toList()) {
      String path = "/api/v1/namespaces/dr-" + deployment;
      String stored =
          api(QUORUM).get(path).at("/metadata/annotations").path(ApiGroups.LIMITS).asText();
      ObjectNode limits = ((ObjectNode) BareApi.parse(stored)).put("groups", limit);
      ObjectNode patch = limits.objectNode();
      patch.withObject("/metadata/annotations").put(ApiGroups.LIMITS, limits.toString());
      api(QUORUM).merge(path, patch.toString()).join();
    }
  }

  private void protect() {
    BareApi primary = api(PRIMARY);
    BareApi.forEach(
        groups,
        group ->
            primary.create(
                API + "namespaces/" + group.deployment() + "/protectiongroups", manifest(group)));
    awaitSettled(groups, PRIMARY);
  }

  /** Returns when the groups run at a site, are replicated and synced, and are not locked. */
  void awaitSettled(List<Group> some, String site) {
    try (WatchedCollection owners = new WatchedCollection(api(QUORUM), API + "groupownerships");
        WatchedCollection all = new WatchedCollection(api(site), API + "protectiongroups")) {
      owners.untilEach(
          "unlocked groups",
          some.stream().map(g -> "dr-%1$s/%1$s.%2$s".formatted(g.deployment(), g.name())).toList(),
          owner -> owner.has("spec") && !owner.path("spec").hasNonNull("operation"));
      all.untilEach(
          "healthy groups at " + site,
          some.stream().map(g -> g.deployment() + "/" + g.name()).toList(),
          group -> isHealthy(group.path("status")));
    }
  }

  private static boolean isHealthy(JsonNode status) {
    return status.path("replicationHealth").asText().equals("Healthy")
        && status.path("currentState").asText().equals("running")
        && status
            .path("conditions")
            .valueStream()
            .anyMatch(c ->
                c.path("type").asText().equals("Synced")
                    && c.path("status").asText().equals("True"));
  }

  /** Returns when each ProtectionZone has this status for its primary, and a healthy DR site. */
  static void awaitPrimaries(WatchedCollection zones, String status) {
    zones.until(
        "primary sites that are " + status,
        all ->
            all.values().stream()
                .allMatch(zone ->
                    zone.at("/status/sites/0/verdict").asText().equals(status)
                        && zone.at("/status/sites/1/verdict").asText().equals("Healthy")));
  }

  /**
   * @param took from the first request until the last Failover has finished
   * @param statuses of the Failovers
   */
  record Result(Duration took, List<JsonNode> statuses) {

    Optional<JsonNode> failure() {
      return statuses.stream()
          .filter(status -> !status.path("state").asText().equals("Completed"))
          .findFirst();
    }
  }

  /**
   * Requests all failovers at once, and returns when all have completed.
   *
   * @param type {@code planned} or {@code emergency}
   */
  Result failOver(List<Group> some, String target, String type) {
    Result result = request(some, target, type, false);
    if (result.failure().isPresent()) {
      throw new IllegalStateException("a failover did not complete: " + result.failure().get());
    }
    return result;
  }

  /**
   * Waits until an emergency failover passes its dry run, because agents report a loss with a
   * delay.
   */
  void awaitRecoverable(List<Group> some) {
    for (int attempt = 1; ; attempt++) {
      Optional<JsonNode> failure = request(some, DR, "emergency", true).failure();
      if (failure.isEmpty()) {
        return;
      }
      if (attempt == MAX_DRY_RUNS) {
        throw new IllegalStateException("the dry run keeps failing: " + failure.get());
      }
      Bench.pause(Duration.ofSeconds(1));
    }
  }

  private Result request(List<Group> some, String target, String type, boolean dryRun) {
    String prefix = "request-" + ++requests;
    List<String> keys = some.stream().map(group -> group.failoverKey(prefix)).toList();
    BareApi quorum = api(QUORUM);
    try (WatchedCollection failovers = new WatchedCollection(quorum, API + "failovers")) {
      long begun = System.nanoTime();
      BareApi.forEach(
          some,
          group ->
              quorum.create(
                  API + "namespaces/dr-" + group.deployment() + "/failovers",
                  failover(prefix, group, target, type, dryRun)));
      failovers.untilEach("finished failovers", keys, one -> one.path("status").has("state"));
      return new Result(
          Duration.ofNanos(System.nanoTime() - begun),
          keys.stream().map(key -> failovers.get(key).path("status")).toList());
    }
  }

  private static String manifest(Group group) {
    String members =
        group.vms().stream()
            .map(vm -> "{\"name\": \"" + vm + "\"}")
            .collect(Collectors.joining(", "));
    return """
    {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "ProtectionGroup",
     "metadata": {"name": "%s"},
     "spec": {"desiredState": "running", "virtualMachines": [%s]}}\
    """
        .formatted(group.name(), members);
  }

  private static String failover(
      String prefix, Group group, String target, String type, boolean dryRun) {
    return """
    {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "Failover",
     "metadata": {"name": "%s-%s"},
     "spec": {"protectionGroup": "%s", "targetCluster": "%s", "failoverType": "%s",
              "dryRun": %s}}\
    """
        .formatted(prefix, group.name(), group.name(), target, type, dryRun);
  }

  @Override
  public void close() {
    apis.values().forEach(BareApi::close);
    world.close();
  }
}
