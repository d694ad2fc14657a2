package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.ReplicaAffinity;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A VM that has left its group and still has the preference. No write changes it. */
class ReplicaAffinitiesTest {

  private static final Map<String, Integer> NODES = Map.of("n1", 100);
  private static final Future<?> FORBIDDEN =
      Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, "denied"));

  private final TenantView view = new TenantView(_ -> {});
  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final List<String> calls = new ArrayList<>();
  private Future<?> patched = Future.succeededFuture(stored());

  @Test
  void a_tool_that_undoes_the_change_gets_one_write_in_a_minute() {
    reconcileEachSecond("Halted", Map.of(), 150);
    assertThat(calls).filteredOn("mergePatch"::equals).hasSize(3);
  }

  @Test
  void so_does_a_policy_that_refuses_it() {
    patched = FORBIDDEN;
    reconcileEachSecond("Halted", Map.of(), 150);
    assertThat(calls).filteredOn("mergePatch"::equals).hasSize(3);
  }

  @Test
  void a_running_vm_is_left_alone_if_the_rollout_strategy_cannot_be_read() {
    reconcileEachSecond("Always", Map.of(), 30);
    assertThat(calls).containsExactly("list");
  }

  @Test
  void a_vm_of_another_deployment_is_left_alone() {
    reconcileEachSecond("Halted", Map.of(ApiGroups.CLAIM, "other/web/1/1"), 1);
    assertThat(calls).isEmpty();
  }

  private void reconcileEachSecond(String strategy, Map<String, String> annotations, int seconds) {
    view.apply(
        FactKey.reachability("west"), new ReachabilityFact(true, true, Instant.EPOCH, "west", ""));
    view.apply(
        new FactKey("west", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "db"),
        new VirtualMachineFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, annotations),
            null,
            strategy,
            List.of(),
            List.of(),
            null,
            new VirtualMachineDefinition(
                "digest", List.of(), List.of(), false, null, null, null, null, NODES, null, null)));
    ReplicaAffinities affinities =
        new ReplicaAffinities(
            SampleServices.of(
                view,
                SampleServices.answering(KubernetesApi.class, (method, _) -> answer(method)),
                SampleServices.answering(Decisions.class, (_, _) -> null),
                time));
    for (int second = 0; second < seconds; second++) {
      affinities.changed(ChangeBatch.EVERYTHING);
      time.pass(Duration.ofSeconds(1));
    }
  }

  private Object answer(String method) {
    if (method.equals("name")) {
      return "west";
    }
    calls.add(method);
    return switch (method) {
      case "get" -> Future.succeededFuture(Optional.of(stored()));
      case "mergePatch" -> patched;
      default -> FORBIDDEN;
    };
  }

  private static GenericKubernetesResource stored() {
    ObjectNode vm = ReplicaAffinity.patch(JsonNodeFactory.instance.objectNode(), NODES);
    vm.putObject("metadata").put("name", "db");
    return KubernetesJson.object(vm);
  }
}
