package io.siterecovery.failover.core.group;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a group reports in a deployment with the DRBD Operator. */
class OperatorDisksTest extends GroupScene {

  @BeforeEach
  void protect() {
    settled();
    driver = PersistentVolumeFact.DRBD_OPERATOR;
    standing = standing.expecting(Optional.empty(), true);
  }

  @Test
  void a_replica_that_is_being_deleted_is_no_target() {
    assertThat(condition("ReadyForFailover").status()).isEqualTo("True");
    target.terminatingBelow = List.of("vm-backing");
    assertThat(reasons()).contains("ReplicaTerminating");
    assertThat(condition("ReadyForFailover").status()).isEqualTo("False");
    assertThat(condition("ReadyForFailover").message()).contains("PVC vm-backing on");
  }

  @Test
  void a_vm_can_leave_a_replica_that_is_being_deleted() {
    source.terminatingBelow = List.of("vm-backing");
    assertThat(reasons()).contains("ReplicaTerminating");
    assertThat(condition("ReadyForFailover").status()).isEqualTo("True");
  }

  @Test
  void an_ordinary_disk_is_refused_with_the_command_that_replicates_it() {
    driver = "rbd.csi.ceph.com";
    source.provisioner = driver;
    assertThat(condition("ValidationFailed").message())
        .contains("pgctl protect vm -n")
        .doesNotContainIgnoringCase("linstor");
  }

  private Condition condition(String type) {
    return condition(statuses().getFirst(), type);
  }

  private List<String> reasons() {
    return requireNonNull(statuses().getFirst().status().findings()).stream()
        .map(Finding::reason)
        .toList();
  }
}
