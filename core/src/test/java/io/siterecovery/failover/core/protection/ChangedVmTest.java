package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Validation;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.model.DrbdVolumeSpecBuilder;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The deletion of a request whose VM is no longer as it was protected. */
class ChangedVmTest {

  private final ProtectionModel world = new ProtectionModel(true);

  @BeforeEach
  void protect() {
    world.settle();
  }

  @Test
  void a_vm_that_was_deleted_at_its_old_site_keeps_its_volumes_at_the_new_one() {
    assertThat(next(new Machine.Gone(Optional.of("cluster2")), world.volume()).cluster())
        .isEqualTo("cluster2");
  }

  @Test
  void a_removed_disk_whose_pvc_was_deleted_holds_nothing_up() {
    Replica doomed =
        new Replica(
            "cluster1",
            true,
            Optional.ofNullable(world.spec)
                .map(spec -> DrbdVolumeSpecBuilder.builder(spec).backingPVC("logs").build()),
            DrbdVolumeStatus.NONE,
            false,
            "",
            List.of("logs"));
    Volume removed =
        new Volume(new Disk("logs", "logs", "logs-drbd"), doomed, world.volume().there());
    Machine vm =
        new Machine.Observed(
            Use.FRONTEND,
            1,
            false,
            true,
            false,
            true,
            false,
            false,
            Optional.empty(),
            Optional.empty(),
            Set.of("data-drbd"));
    assertThat(next(vm, world.volume(), removed).step()).isEqualTo("StoppingVM");
  }

  private ProtectionRequestStatus next(Machine vm, Volume... volumes) {
    ProtectionStep step =
        ProtectionPolicy.next(
            world.status,
            new ProtectionObservation(
                world.now,
                Instant.EPOCH,
                true,
                new Validation(List.of(), "cluster1", List.of()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                vm,
                List.of(volumes),
                Optional.empty()));
    assertThat(step).isInstanceOf(ProtectionStep.Enter.class);
    return ((ProtectionStep.Enter) step).next();
  }
}
