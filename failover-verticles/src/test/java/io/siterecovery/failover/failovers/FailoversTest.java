package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailoversTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final AcceptedFailover PLAN =
      new AcceptedFailover(
          "uid",
          "move",
          "quorum/dr-prod",
          "move",
          GROUP,
          new ClusterId("east"),
          new ClusterId("west"),
          Kind.PLANNED,
          false,
          NOW,
          FailoverTimeouts.DEFAULT);

  /** The decision when the fence is in force. */
  private static final Decision FENCED =
      new Decision(new StoppingVms(PLAN, NOW.plusSeconds(60)), List.of());

  private final Set<Change> changes = new HashSet<>();
  private final TenantView view = new TenantView(changes::add);
  private final ManualTime time = new ManualTime(NOW);
  private final KubernetesApi cluster = SampleServices.answering(KubernetesApi.class, this::answer);
  private final DeploymentServices services =
      SampleServices.of(
          view, cluster, SampleServices.answering(Decisions.class, (_, _) -> FENCED), time);

  /** The step of the operation, as the group's loop sees it while a step is being stored. */
  private final List<FailoverStep> seenMeanwhile = new ArrayList<>();

  private boolean stores = true;

  @Test
  void vms_are_not_stopped_before_that_step_is_stored() {
    CustomResourceFact request = requestThatClosedItsGroup();
    new FailoverStore(services.store(TypedKind.FAILOVER))
        .store(
            new FailoverRecords(services.tenant()).read("move", request),
            new Closing(PLAN, NOW.plusSeconds(60)),
            Progress.NONE,
            NOW);
    assertThat(step()).contains(FailoverStep.CLOSING);

    stores = false;
    seenMeanwhile.clear();
    new Failovers(services).changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ofMillis(1));
    assertThat(seenMeanwhile).containsExactly(FailoverStep.CLOSING);
    assertThat(step()).as("it could not be stored").contains(FailoverStep.CLOSING);

    stores = true;
    time.pass(Duration.ofMillis(100));
    assertThat(step()).contains(FailoverStep.STOPPING_VMS);
  }

  @Test
  void continues_a_failover_whose_close_an_earlier_release_wrote_before_its_step() {
    requestThatClosedItsGroup();
    assertThat(step()).contains(FailoverStep.UNKNOWN);

    new Failovers(SampleServices.of(view, cluster, new Decisions.Core(), time))
        .changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ofMillis(1));

    assertThat(step()).contains(FailoverStep.CLOSING);
  }

  @Test
  void a_failover_that_is_deleted_before_it_ends_leaves_nothing_in_memory() {
    resource(
        ResourceKind.FAILOVER,
        "move",
        ResourceJson.mapper()
            .valueToTree(Map.of("protectionGroup", "web", "targetCluster", "west")));
    stores = false;
    Failovers failovers =
        new Failovers(SampleServices.of(view, cluster, new Decisions.Core(), time));
    failovers.changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ofMillis(1));
    assertThat(failovers.remembered()).isOne();

    changes.clear();
    view.deleted(new FactKey(FactKey.QUORUM, ResourceKind.FAILOVER.qualified(), "dr-prod", "move"));
    failovers.changed(new ChangeBatch(false, List.copyOf(changes), List.of(), List.of()));
    assertThat(failovers.remembered()).isZero();
  }

  private CustomResourceFact requestThatClosedItsGroup() {
    Ownership closed =
        Ownership.unclaimed()
            .takenBy("us")
            .ownedBy(PLAN.source())
            .close(PLAN.source(), PLAN.target(), PLAN.lock(), PLAN.historyEntry());
    resource(
        ResourceKind.GROUP_OWNERSHIP,
        GROUP.ownershipName(),
        ResourceJson.write(Ownerships.write(GROUP, closed)));
    return resource(
        ResourceKind.FAILOVER,
        "move",
        ResourceJson.mapper()
            .valueToTree(Map.of("protectionGroup", "web", "targetCluster", "west")));
  }

  private Optional<FailoverStep> step() {
    return services.views().observe(GROUP, "us", time.instant()).operation().map(Operation::step);
  }

  private CustomResourceFact resource(ResourceKind kind, String name, JsonNode spec) {
    return resource(kind, name, "uid", spec);
  }

  private CustomResourceFact resource(ResourceKind kind, String name, String uid, JsonNode spec) {
    CustomResourceFact fact =
        new CustomResourceFact(
            new ObjectMeta(uid, "1", 1, NOW, null, Map.of()),
            List.of(ApiGroups.FINALIZER),
            spec,
            ResourceJson.mapper().createObjectNode());
    view.apply(new FactKey(FactKey.QUORUM, kind.qualified(), "dr-prod", name), fact);
    return fact;
  }

  private Object answer(String method, Object[] arguments) {
    return switch (method) {
      case "name" -> "east";
      case "patchStatus" -> {
        seenMeanwhile.add(step().orElse(FailoverStep.UNKNOWN));
        yield stores
            ? Future.succeededFuture(failover((JsonPatch) arguments[3]))
            : Future.failedFuture(new KubernetesFailure(Reason.UNREACHABLE, 0, ""));
      }
      default -> Future.failedFuture(new KubernetesFailure(Reason.UNREACHABLE, 0, method));
    };
  }

  private static GenericKubernetesResource failover(JsonPatch patch) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setMetadata(
        new ObjectMetaBuilder()
            .withUid("uid")
            .withName("move")
            .withResourceVersion("2")
            .withGeneration(1L)
            .withCreationTimestamp(NOW.toString())
            .withFinalizers(ApiGroups.FINALIZER)
            .build());
    object.setAdditionalProperty("spec", Map.of("protectionGroup", "web", "targetCluster", "west"));
    object.setAdditionalProperty(
        "status",
        ResourceJson.mapper().convertValue(patch.toJson().get(1).path("value"), Object.class));
    return object;
  }
}
