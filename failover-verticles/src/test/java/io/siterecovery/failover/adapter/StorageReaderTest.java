package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Storage.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageReaderTest {
  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private final DeploymentServices services =
      SampleServices.of(
          new TenantView(_ -> {}),
          SampleServices.answering(KubernetesApi.class, this::call),
          SampleServices.answering(Decisions.class, (_, _) -> null),
          time);
  private final StorageReader reader = new StorageReader(services.ports(), services.runtime());
  private final List<String> paths = new ArrayList<>();
  private Future<ServiceAnswer> linstor = having("PVC-0");
  private Future<List<Object>> lists = Future.succeededFuture(List.of());

  @Test
  void finds_the_resources_that_linstor_lacks_in_calls_of_a_limited_size() {
    assertThat(read(2).result().linstor().missing()).containsExactly("pvc-1");
    assertThat(read(120).result().linstor().missing()).hasSize(119);
    assertThat(paths).filteredOn(path -> path.contains("resource-definitions")).hasSize(1 + 3);
  }

  @Test
  void the_controller_is_down_while_its_service_has_no_ready_pod() {
    linstor = failure(503, "no endpoints available for service \"linstor-controller\"");
    assertThat(read(1).result().linstor().downAt())
        .contains("the namespace piraeus-datastore of the cluster quorum");
    linstor = having("pvc-0");
    time.pass(Duration.ofSeconds(2));
    assertThat(read(1).result().linstor().downAt()).isEmpty();
  }

  @Test
  void groups_share_for_a_moment_what_is_not_about_them() {
    read(1);
    read(1);
    assertThat(paths).containsOnlyOnce("/v1/nodes");
  }

  @ParameterizedTest
  @CsvSource({
    "0, timed out waiting for a response",
    "403, services/proxy is forbidden",
    "404, services linstor-controller not found",
    "503, error trying to reach service: dial tcp: i/o timeout"
  })
  void a_controller_that_is_only_unreachable_from_here_is_unknown(int code, String message) {
    linstor = failure(code, message);
    Storage storage = read(1).result();
    assertThat(storage.linstor()).isEqualTo(Storage.Controller.UNREAD);
    assertThat(storage.unknown()).anyMatch(why -> why.startsWith("LINSTOR could not be read"));
  }

  @Test
  void a_missing_permission_is_unknown() {
    lists = failure(403, "forbidden");
    assertThat(read(1).result().unknown())
        .anyMatch(why ->
            why.startsWith(
                "the csinodes of west could not be read: the control plane lacks the permission"));
  }

  @Test
  void a_call_that_hangs_does_not_hold_back_the_other_answers() {
    lists = Promise.<List<Object>>promise().future();
    Future<Storage> storage = read(2);
    assertThat(storage.isComplete()).isFalse();
    time.pass(Duration.ofMillis(500));
    assertThat(storage.result().linstor().missing()).containsExactly("pvc-1");
    assertThat(storage.result().unknown())
        .contains("the pods of west could not be read: no answer within 500 ms");
  }

  @Test
  void vms_without_linstor_volumes_cause_no_call() {
    assertThat(
            reader.read(Map.of(), Optional.empty(), new ClusterId("west"), Duration.ZERO).result())
        .isEqualTo(Storage.UNREAD);
    assertThat(paths).isEmpty();
  }

  private Future<Storage> read(int disks) {
    List<Volume> volumes =
        IntStream.range(0, disks)
            .mapToObj(i -> new Volume("shop", "disk-" + i, "pvc-" + i, Set.of()))
            .toList();
    return reader.read(
        Map.of("shop/vm", volumes),
        Optional.empty(),
        new ClusterId("west"),
        Duration.ofMillis(500));
  }

  private static Future<ServiceAnswer> having(String name) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    all.addObject().put("name", name);
    return Future.succeededFuture(new ServiceAnswer(200, all));
  }

  private static <T> Future<T> failure(int code, String message) {
    return Future.failedFuture(
        new KubernetesFailure(KubernetesFailure.Reason.OTHER, code, message));
  }

  private Object call(String method, Object[] arguments) {
    return switch (method) {
      case "name" -> "quorum";
      case "list" -> lists;
      default -> {
        paths.add(((ServiceRequest) arguments[0]).path());
        yield linstor;
      }
    };
  }
}
