package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.tests.bench.Fleet.Group;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench plan}. */
@Command(
    name = "plan",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure a planned recovery run, from its creation until it has completed.",
      "Floor: a client requests plain planned failovers of the same groups, stage by stage.",
      "Target: the run adds at most 1 s per stage."
    })
final class PlanBench implements Callable<Integer> {

  private static final String HOME = Fleet.API + "namespaces/dr-tenant-1/";
  private static final String RUN = "dr-tenant-1/bench";

  @Option(
      names = "--groups",
      paramLabel = "N",
      defaultValue = "200",
      description = "groups of one VM (default: ${DEFAULT-VALUE})")
  private int groups;

  @Option(
      names = "--stages",
      paramLabel = "S",
      defaultValue = "5",
      description = "stages of the plan (default: ${DEFAULT-VALUE})")
  private int stageCount;

  @Override
  public Integer call() throws IOException {
    Bench.requireRange("--groups", groups, 1, RecoveryPlanSpec.MAX_GROUPS);
    Bench.requireRange("--stages", stageCount, 1, Math.min(groups, RecoveryPlanSpec.MAX_STAGES));
    try (Fleet fleet = Fleet.start(groups, 1)) {
      List<List<Group>> stages =
          IntStream.range(0, stageCount)
              .mapToObj(i ->
                  fleet.groups().subList(i * groups / stageCount, (i + 1) * groups / stageCount))
              .toList();
      // The first pass warms up the control plane.
      plainFailovers(fleet, stages);
      long begun = System.nanoTime();
      JsonNode status = run(fleet.api(Fleet.QUORUM), stages);
      long run = Duration.ofNanos(System.nanoTime() - begun).toMillis();
      long dryRuns =
          Duration.between(time(status, "startedAt"), time(status, "outageSince")).toMillis();
      System.out.printf(
          "run of %d groups in %d stages: %d ms, of which %d ms for the dry runs%n",
          groups, stageCount, run, dryRuns);
      fleet.awaitSettled(fleet.groups(), Fleet.PRIMARY);
      long floor = plainFailovers(fleet, stages);
      System.out.printf("floor: %d ms%n", floor);
      System.out.println(
          new Figures()
              .with("ratio", (double) run / floor)
              .with("addedPerStageMs", (run - floor) / stageCount)
              .with("runMs", run)
              .with("dryRunsMs", dryRuns)
              .with("floorMs", floor)
              .toJson());
    }
    return 0;
  }

  private static long plainFailovers(Fleet fleet, List<List<Group>> stages) {
    long millis =
        stages.stream()
            .mapToLong(stage -> fleet.failOver(stage, Fleet.DR, "planned").took().toMillis())
            .sum();
    fleet.awaitSettled(fleet.groups(), Fleet.DR);
    return millis;
  }

  private static JsonNode run(BareApi quorum, List<List<Group>> stages) {
    ArrayNode plan = JsonNodeFactory.instance.arrayNode();
    for (List<Group> stage : stages) {
      ArrayNode named = plan.addObject().put("name", "stage-" + plan.size()).putArray("groups");
      stage.forEach(group ->
          named.addObject().put("namespace", group.deployment()).put("name", group.name()));
    }
    try (WatchedCollection runs = new WatchedCollection(quorum, HOME + "recoveryruns")) {
      quorum.create(HOME + "recoveryplans", manifest("RecoveryPlan", "\"stages\": " + plan)).join();
      quorum
          .create(
              HOME + "recoveryruns",
              manifest("RecoveryRun", "\"plan\": \"bench\", \"targetCluster\": \"primary\""))
          .join();
      runs.untilEach("the end of the run", List.of(RUN), run -> run.path("status").has("state"));
      JsonNode status = runs.get(RUN).path("status");
      if (!status.path("state").asText().equals("Completed")) {
        throw new IllegalStateException(
            "the run did not complete: " + status.path("message").asText());
      }
      return status;
    }
  }

  private static String manifest(String kind, String spec) {
    return """
    {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "%s",
     "metadata": {"name": "bench"}, "spec": {%s}}\
    """
        .formatted(kind, spec);
  }

  private static Instant time(JsonNode status, String field) {
    return Instant.parse(status.path(field).asText());
  }
}
