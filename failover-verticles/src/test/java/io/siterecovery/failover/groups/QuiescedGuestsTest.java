package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuiescedGuestsTest {

  private final InMemoryCluster cluster = new InMemoryCluster("cluster1");

  @Test
  void the_launcher_is_ended_once_file_systems_are_frozen_and_the_vm_is_halted() {
    assertThat(stop(Future.succeededFuture()).succeeded()).isTrue();
    assertThat(cluster.requests()).containsExactly("db/freeze", "halt", "end launcher-1 uid-1");
    assertThat(cluster.list(ResourceKind.EVENT, "shop", null).result())
        .extracting(event -> InMemoryCluster.text(event, "/message"))
        .singleElement()
        .asString()
        .startsWith("Deleted Pod shop/launcher-1 on cluster1: its guest is frozen");
  }

  @Test
  void a_guest_whose_agent_does_not_freeze_shuts_down_normally() {
    cluster.refuseRequests();
    assertThat(stop(Future.succeededFuture()).succeeded()).isTrue();
    assertThat(cluster.requests())
        .containsExactly(
            "db/freeze",
            "halt",
            "The guest is shut down instead of quiesced: no agent. Check that the QEMU guest agent is running in the guest");
  }

  @Test
  void a_guest_goes_on_if_its_vm_was_changed_meanwhile() {
    Future<Void> changed =
        Future.failedFuture(new KubernetesFailure(Reason.CONFLICT, 409, "changed"));
    assertThat(stop(changed).failed()).as("decided again").isTrue();
    assertThat(cluster.requests()).containsExactly("db/freeze", "halt", "db/unfreeze");
  }

  private Future<Void> stop(Future<Void> halted) {
    return QuiescedGuests.stop(
        new Deletions(
            SampleServices.of(
                    new TenantView(_ -> {}),
                    cluster,
                    new Decisions.Core(),
                    new ManualTime(Instant.EPOCH))
                .ports()),
        cluster,
        "shop",
        "db",
        Map.of("launcher-1", "uid-1"),
        () -> {
          cluster.requests().add("halt");
          return halted;
        },
        fallback -> cluster.requests().add(fallback.message()));
  }
}
