package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuiescedGuestsTest {

    private final InMemoryCluster cluster = new InMemoryCluster("cluster1");

    @Test
    void the_launcher_is_ended_once_file_systems_are_frozen_and_the_vm_is_halted() {
        assertThat(stop(Future.succeededFuture()).succeeded()).isTrue();
        assertThat(cluster.orders()).containsExactly("db/freeze", "halt", "end launcher-1 uid-1");
    }

    @Test
    void a_guest_whose_agent_does_not_freeze_shuts_down_by_itself() {
        cluster.refuseOrders();
        assertThat(stop(Future.succeededFuture()).succeeded()).isTrue();
        assertThat(cluster.orders())
                .containsExactly(
                        "db/freeze",
                        "halt",
                        "The guest is shut down instead of quiesced: no agent. Check that the QEMU guest agent runs in the guest");
    }

    @Test
    void a_guest_goes_on_if_its_vm_was_changed_meanwhile() {
        Future<Void> changed =
                Future.failedFuture(new KubernetesFailure(Reason.CONFLICT, 409, "changed"));
        assertThat(stop(changed).failed()).as("decided again").isTrue();
        assertThat(cluster.orders()).containsExactly("db/freeze", "halt", "db/unfreeze");
    }

    private Future<Void> stop(Future<Void> halted) {
        return QuiescedGuests.stop(
                cluster,
                "shop",
                "db",
                Map.of("launcher-1", "uid-1"),
                () -> {
                    cluster.orders().add("halt");
                    return halted;
                },
                fallback -> cluster.orders().add(fallback.message()));
    }
}
