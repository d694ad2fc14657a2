package io.siterecovery.failover.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.RemainingQuota;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoomTest extends RunScene {

    private static final Room.Vm DATABASE = vm("shop/db-1", 4, "a", "b");
    private static final Room.Vm SERVER = vm("shop/web-1", 2, "a", "b");

    private static Room.Vm vm(String name, long memory, String... nodes) {
        return new Room.Vm(ObjectName.parse(name), Map.of("memory", memory), Set.of(nodes));
    }

    private static Room room(long a, long b, Room.Vm... suspendable) {
        return new Room(
                Map.of("a", Map.of("memory", a), "b", Map.of("memory", b)),
                List.of(List.of(DATABASE), List.of(SERVER)),
                List.of(suspendable),
                Map.of(),
                Optional.empty());
    }

    @Test
    void free_memory_on_different_nodes_does_not_add_up() {
        assertThat(Placement.of(room(4, 2)).shortfalls()).isEmpty();
        assertThat(Placement.of(room(3, 3)).shortfalls())
                .containsExactly("no node has room for shop/db-1");
        assertThat(Placement.of(room(5, 1)).shortfalls())
                .containsExactly("no node has room for shop/web-1");
    }

    @Test
    void only_as_many_vms_are_suspended_as_needed() {
        Room.Vm[] offered = {
            vm("ci/small", 1, "a"), vm("ci/large", 4, "a"), vm("ci/other", 1, "b")
        };

        assertThat(Placement.of(room(4, 2, offered)).suspend()).isEmpty();
        assertThat(Placement.of(room(0, 2, offered)).suspend()).containsExactly("ci/large");
        assertThat(Placement.of(room(0, 0, vm("ci/useless", 1, "a"))).suspend()).isEmpty();
    }

    @Test
    void a_quota_applies_to_the_sum_of_all_stages() {
        Room room = room(9, 9);
        RemainingQuota quota =
                new RemainingQuota(
                        List.of(
                                new RemainingQuota.Bound(
                                        "ResourceQuota q", RemainingQuota.VMS, 1, false)));

        assertThat(
                        Placement.of(
                                        new Room(
                                                room.free(),
                                                room.stages(),
                                                List.of(),
                                                Map.of("shop", quota),
                                                Optional.empty()))
                                .shortfalls())
                .containsExactly(
                        "the run's VMs need 2 pods, but ResourceQuota q has only 1 pods available");
    }

    @Test
    void a_shortfall_refuses_a_planned_run_which_then_suspends_nothing() {
        room = Optional.of(room(0, 0, vm("ci/large", 4, "a")));

        startPlanned();

        assertThat(progress()).startsWith("Failed Refused");
        assertThat(run.status().message())
                .contains("west lacks capacity: no node has room for shop/web-1");
        assertThat(run.suspended()).isEmpty();
        assertThat(done).isEmpty();
    }

    @Test
    void an_emergency_waits_neither_for_the_check_nor_for_room() {
        room = Optional.empty();
        start("'type':'emergency'");
        assertThat(progress()).isEqualTo("Recovering: Running Pending");

        room = Optional.of(room(0, 0, vm("ci/large", 4, "a")));
        reconcile();

        assertThat(done).containsOnlyKeys(new RunEffect.SuspendVms(WEST, List.of("ci/large")));
        assertThat(run.status().warnings())
                .singleElement()
                .asString()
                .contains("no node has room for shop/web-1");
    }

    @Test
    void a_vm_that_cannot_be_suspended_ends_the_run_before_anything_stops() {
        room = Optional.of(room(0, 2, vm("ci/large", 4, "a")));
        done.put(
                new RunEffect.SuspendVms(WEST, List.of("ci/large")),
                List.of("VM ci/large may no longer be suspended"));

        startPlanned();

        assertThat(progress()).isEqualTo("Failed RolledBack: Skipped Skipped");
        assertThat(done).containsKey(new RunEffect.ResumeVms(WEST, List.of("ci/large")));
        assertThat(run.status().releasedAt()).isEqualTo(NOW);
    }
}
