package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses recorded responses of LINSTOR 1.33.3. */
class LinstorApiTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DISK = "pvc-7a0e1d22-4b5f-4f0e-8c39-0d6a51c7e901";

  private final List<ServiceRequest> requests = new ArrayList<>();
  private final InMemoryCluster quorum = new InMemoryCluster("quorum");
  private final LinstorApi linstor = new LinstorApi(quorum, null);
  private String response = "";

  @BeforeEach
  void parses_the_responses_of_linstor() {
    quorum.answer(request -> {
      requests.add(request);
      JsonNode recorded = recorded(response);
      return new ServiceAnswer(recorded.path("status").asInt(), recorded.path("body"));
    });
  }

  @Test
  void replicas_report_whether_they_are_up_to_date() {
    response = "510-drbd-view-resources-primary-at-prod";
    assertThat(linstor.replicas(List.of(DISK)))
        .hasSize(3)
        .allMatch(r -> r.isUsable() && r.pool().equals("thin"))
        .allMatch(r -> r.sizeKib() == 65536);
    response = "530-drbd-view-resources-resync";
    assertThat(linstor.replicas(List.of(DISK)))
        .filteredOn(r -> !r.isUsable())
        .extracting("node")
        .containsExactly("dr-worker-1");
  }

  @Test
  void the_space_of_a_pool_is_unknown_while_its_node_is_offline() {
    response = "050-view-storage-pools";
    assertThat(linstor.pools())
        .hasEntrySatisfying(
            "prod-worker-1/thin",
            pool ->
                assertThat(pool.space()).contains(new PoolSpace(817056, 856064, Optional.empty())));
    response = "408-view-storage-pools-while-offline";
    assertThat(linstor.pools(List.of("prod-worker-1")).values())
        .isNotEmpty()
        .allMatch(pool -> pool.space().isEmpty());
  }

  @Test
  void a_snapshot_without_flags_is_still_being_taken() {
    response = "221-view-snapshots-in-progress";
    Snapshot taken =
        linstor.snapshots(List.of("pvc-9f41d3b6-33c7-4a0b-b7a2-11d8e6f43c03")).getFirst();
    assertThat(taken.isUnfinished()).isTrue();
    assertThat(taken.isRestorable()).isFalse();
    assertThat(taken.volumes()).isEqualTo(Map.of(0, new Volume(32768, "")));
    response = "426-view-snapshots-after-failure";
    assertThat(linstor.snapshots(List.of("pvc-9f41d3b6-33c7-4a0b-b7a2-11d8e6f43c03")))
        .filteredOn(s -> s.name().equals("tf-fails"))
        .isNotEmpty()
        .allMatch(s -> s.state() == Snapshot.State.FAILED);
  }

  /** The response has 48 messages, and one of them is an error. */
  @Test
  void only_the_errors_of_a_rejection_are_reported() {
    response = "430-drbd-multi-snapshot-command-fails-on-one-node";
    Future<Void> refused = linstor.takeSnapshots("tf-1", Map.of("b", "dr-1", "a", "dr-2"));
    assertThat(refused.cause())
        .hasMessage("LINSTOR: (dr-worker-2) Failed to create snapshot of file volume");
    assertThat(requests.getFirst().service()).isEqualTo("linstor-controller:3370");
    assertThat(String.valueOf(requests.getFirst().body()))
        .isEqualTo(
            "{\"snapshots\":[{\"name\":\"tf-1\",\"resource_name\":\"a\",\"nodes\":[\"dr-2\"]},"
                + "{\"name\":\"tf-1\",\"resource_name\":\"b\",\"nodes\":[\"dr-1\"]}]}");
  }

  @Test
  void a_success_for_an_offline_node_is_a_success_to_linstor() {
    response = "404-snapshot-on-the-offline-node";
    assertThat(linstor.takeSnapshots("tf-1", Map.of("a", "prod-1")).succeeded()).isTrue();
  }

  @Test
  void a_repeated_deletion_succeeds_and_deletes_nothing() {
    response = "310-snapshot-delete-while-restored";
    assertThat(linstor.deleteSnapshot(DISK, "tf-1")).isTrue();
    response = "311-snapshot-delete-again";
    assertThat(linstor.deleteSnapshot(DISK, "tf-1")).isFalse();
    response = "312-resource-definition-delete-restored";
    assertThat(linstor.deleteDefinition("tf-1-0")).isTrue();
    response = "313-resource-definition-delete-again";
    assertThat(linstor.deleteDefinition("tf-1-0")).isFalse();
  }

  private static JsonNode recorded(String name) {
    try {
      return JSON.readTree(LinstorApiTest.class.getResourceAsStream("/linstor/" + name + ".json"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
