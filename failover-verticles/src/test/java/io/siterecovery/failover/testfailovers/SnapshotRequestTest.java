package io.siterecovery.failover.testfailovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.platform.ServiceAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotRequestTest {

  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");
  private static final TestFailoverStatus STATUS =
      TestFailoverStatusBuilder.builder()
          .phase("CreatingSnapshots")
          .startedAt(NOW)
          .cluster("west")
          .writePause(new WritePause("us", NOW, null, null))
          .snapshot("tf-1")
          .disks(
              List.of(
                  new Disk("root", "disk-a", 0, "w1", "tf-1-0"),
                  new Disk("data", "disk-b", 0, "w1", "tf-1-1")))
          .virtualMachines(List.of())
          .build();

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster quorum = new InMemoryCluster("quorum");
  private final List<String> changed = new ArrayList<>();
  private final Set<String> refused = new HashSet<>();
  private Instant now = NOW;
  private final SnapshotRequest request =
      new SnapshotRequest(
          new WriteWatch(
              view,
              new GroupViews(
                  view,
                  SampleTenant.between("east", "west"),
                  _ -> Optional.empty(),
                  _ -> SyncResult.NONE)),
          () -> now);
  private long offset;

  SnapshotRequestTest() {
    quorum.answer(asked -> {
      changed.add(asked.method() + " " + asked.path());
      JsonNode nothing = JsonNodeFactory.instance.arrayNode();
      return new ServiceAnswer(
          refused.stream().anyMatch(asked.path()::endsWith) ? 500 : 200, nothing);
    });
  }

  /** LINSTOR resumes the first disk only, and says nothing of the others. */
  @Test
  void after_a_refusal_every_disk_is_resumed_at_once() {
    refused.addAll(Set.of("multi", "disk-a"));
    request.send(new LinstorApi(quorum, null), STATUS, () -> {});
    assertThat(request.state()).isInstanceOf(Request.Failed.class);
    assertThat(changed)
        .containsExactly(
            "POST /v1/actions/snapshot/multi",
            "PUT /v1/resource-definitions/disk-a",
            "PUT /v1/resource-definitions/disk-b",
            "GET /v1/view/snapshots?resources=disk-a&resources=disk-b");
    assertThat(request.resumed(STATUS)).as("one of them was refused").isEmpty();
  }

  @Test
  void only_later_agent_reports_count() {
    emit("disk-a", "no");
    emit("disk-b", "user");
    heartbeat(NOW);
    refused.add("multi");
    request.send(new LinstorApi(quorum, null), STATUS, () -> {});
    assertThat(writes()).isEqualTo(Writes.SUSPENDED);
    emit("disk-b", "no");
    assertThat(writes()).as("said before the answer").isEqualTo(Writes.UNKNOWN);
    heartbeat(NOW.plusSeconds(2));
    assertThat(writes()).isEqualTo(Writes.RUNNING);
  }

  @Test
  void a_disk_that_no_agent_reports_is_not_assumed_to_accept_writes() {
    emit("disk-a", "no");
    heartbeat(NOW.plusSeconds(2));
    refused.add("multi");
    request.send(new LinstorApi(quorum, null), STATUS, () -> {});
    assertThat(writes()).isEqualTo(Writes.UNKNOWN);
  }

  private Writes writes() {
    return request.writes(STATUS, NOW.plusSeconds(2));
  }

  private void emit(String resource, String suspended) {
    DrbdResourceState state =
        new DrbdResourceState(
            "e1",
            resource,
            "run-1",
            ++offset,
            NOW,
            Word.of(Role.PRIMARY),
            suspended.equals("no") ? List.of() : List.of(suspended),
            null,
            null,
            null,
            List.of(),
            List.of());
    view.applyDrbd(
        "east", "e1", resource, new RoutedDrbdState("east", "site-1", offset, NOW, state));
  }

  private void heartbeat(Instant at) {
    view.applyHeartbeats(
        new RoutedBeats(
            "east",
            "site-1",
            Map.of("e1", new RoutedBeat(++offset, at, "run-1", offset, true, null))));
  }
}
