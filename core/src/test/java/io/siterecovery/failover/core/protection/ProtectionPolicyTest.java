package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.protection.ProtectionModel.Decision;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds whether the operator puts DRBD underneath the VM's PVC or copies it. */
@ParameterizedClass(name = "in place: {0}")
@ValueSource(booleans = {true, false})
class ProtectionPolicyTest {

  private final ProtectionModel world;

  ProtectionPolicyTest(boolean inPlace) {
    world = new ProtectionModel(inPlace);
  }

  @Test
  void goes_through_the_documented_phases() {
    assertThat(world.settle())
        .containsExactly(
            "Pending",
            "Validating",
            "CreatingDRBD",
            "Syncing",
            "ReadyToActivate",
            "Activating",
            "Protected");
    assertThat(world.use).isEqualTo(Use.FRONTEND);
    assertThat(world.stops).isOne();
    assertThat(world.guest).isTrue();
  }

  @Test
  void a_deleted_request_gives_the_vm_a_disk_with_every_write() {
    world.settle();
    world.deleting = true;
    world.settle();
    assertThat(world.gone).isTrue();
    assertThat(world.use).isEqualTo(world.backing());
    assertThat(world.guest).isTrue();
    assertThat(world.spec).isNull();
  }

  @Test
  void a_vm_that_is_off_stays_off() {
    world.halted = true;
    world.guest = false;
    world.settle();
    assertThat(world.status.phase()).isEqualTo("Protected");
    assertThat(world.guest).isFalse();
    assertThat(world.use).isEqualTo(Use.FRONTEND);
  }

  @Test
  void rolls_back_to_the_original_disks_if_the_operator_stops_reporting_while_the_vm_is_stopped() {
    world.until("CuttingOver");
    world.operatorAnswers = false;
    for (int i = 0; i < 40; i++) {
      world.carryOut(world.decide());
      world.guestFollows();
      world.now = world.now.plus(Duration.ofSeconds(20));
    }
    assertThat(world.status.phase()).isEqualTo("Failed");
    assertThat(world.status.message())
        .contains("did not open the frontend PVCs within 5 minutes")
        .contains("delete and recreate this ProtectionRequest");
    assertThat(world.guest).isTrue();
    assertThat(world.use).isEqualTo(Use.OWN);
  }

  /** The copy that the operator reports as Ready lacks the VM's later writes. */
  @Test
  void a_vm_that_was_started_and_stopped_meanwhile_is_taken_over_again() {
    world.until("CuttingOver");
    world.carryOut(world.decide());
    world.operatorActs();
    world.halt(false);
    world.guestFollows();
    world.guestWrites();
    world.halt(true);
    world.guestFollows();
    world.carryOut(world.decide());
    assertThat(world.status.step()).isEqualTo("StoppingVM");
    world.settle();
    assertThat(world.status.phase()).isEqualTo("Protected");
  }

  @Test
  void an_unresponsive_operator_is_named_and_the_vm_is_unchanged() {
    world.until("CreatingDRBD");
    world.operatorAnswers = false;
    for (int i = 0; i < 40; i++) {
      world.carryOut(world.decide());
      world.now = world.now.plus(Duration.ofSeconds(20));
    }
    assertThat(world.status.phase()).isEqualTo("CreatingDRBD");
    assertThat(world.status.message())
        .contains("DRBD Operator on cluster1")
        .contains("is not affected");
    assertThat(world.guest).isTrue();
  }

  @Test
  void a_cut_link_is_named_soon_and_leaves_the_vm_alone() {
    world.until("Syncing");
    world.connected = false;
    world.pass(Duration.ofSeconds(70));
    assertThat(world.status.phase()).isEqualTo("Syncing");
    assertThat(world.status.message())
        .contains("check ports 7000 to 7999 between them")
        .contains("is not affected");
    assertThat(world.guest).isTrue();
    world.settle();
    assertThat(world.status.phase()).isEqualTo("Protected");
  }

  @Test
  void a_vm_is_not_kept_off_while_the_link_is_cut() {
    world.until("CuttingOver");
    world.connected = false;
    world.pass(Duration.ofSeconds(45));
    assertThat(world.guest).isTrue();
    assertThat(world.use).isEqualTo(world.inPlace ? Use.FRONTEND : Use.OWN);
    world.pass(Duration.ofSeconds(30));
    assertThat(world.status.message())
        .contains("check ports")
        .contains(world.inPlace ? "stalled" : "delete and recreate this ProtectionRequest");
  }

  @Test
  void a_switch_that_ends_while_the_clusters_count_as_unreachable_is_recorded_afterwards() {
    world.until("StartingVM");
    world.reachable = false;
    world.pass(Duration.ofSeconds(30));
    world.reachable = true;
    world.settle();
    assertThat(world.status.phase()).isEqualTo("Protected");
    assertThat(Objects.requireNonNull(world.spec).sourcePVC()).isNull();
  }

  @Test
  void a_protected_vm_reports_interrupted_replication() {
    world.settle();
    assertThat(world.status.message()).contains("all writes are replicated");
    world.connected = false;
    world.pass(Duration.ofSeconds(3));
    assertThat(world.status.message()).contains("check ports").doesNotContain("all writes");
  }

  /** The other cluster may never come back. */
  @Test
  void a_vm_gets_ordinary_disks_without_the_other_cluster() {
    world.settle();
    world.connected = false;
    world.deleting = true;
    world.pass(Duration.ofSeconds(30));
    assertThat(world.use).isEqualTo(world.backing());
    assertThat(world.guest).isTrue();
  }

  /** The group has moved, and the failover has stopped the VM here. */
  @Test
  void a_vm_that_runs_at_the_other_cluster_is_never_started_here() {
    world.settle();
    world.deleting = true;
    world.halt(true);
    world.stoppedByUs = true;
    world.guestFollows();
    world.elsewhere = Optional.of("cluster2");
    assertThat(world.decide().step())
        .isInstanceOfSatisfying(
            ProtectionStep.Enter.class,
            enter -> assertThat(enter.next().cluster()).isEqualTo("cluster2"));
  }

  @Test
  void a_vm_that_was_switched_to_the_backing_pvc_of_a_failed_disk_can_be_unprotected() {
    ProtectionModel rescued = new ProtectionModel(false);
    rescued.settle();
    rescued.use = Use.BACKING;
    rescued.guest = false;
    rescued.deleting = true;
    rescued.pass(Duration.ofSeconds(30));
    assertThat(rescued.gone).isFalse();
    rescued.failsHere = true;
    rescued.pass(Duration.ofSeconds(30));
    assertThat(rescued.gone).isTrue();
  }

  /**
   * Random runs with lost, repeated and late writes, in which users start and stop VMs and delete
   * requests.
   */
  @Test
  void no_interruption_loses_a_write() {
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      ProtectionModel troubled = new ProtectionModel(world.inPlace);
      Deque<Decision> late = new ArrayDeque<>();
      try {
        for (int i = 0; i < 150 && !troubled.gone; i++) {
          problem(troubled, random, late);
        }
        boolean deleted = troubled.deleting;
        troubled.now = troubled.now.plus(Duration.ofHours(2));
        troubled.settle();
        assertThat(troubled.gone).isEqualTo(deleted);
        if (!deleted) {
          assertThat(troubled.status.phase()).isIn("Protected", "Failed");
        }
        assertThat(troubled.guest).isEqualTo(!troubled.halted);
      } catch (AssertionError broken) {
        throw new AssertionError("seed " + seed + ", " + troubled, broken);
      }
    }
  }

  private static void problem(ProtectionModel world, Random random, Deque<Decision> late) {
    switch (random.nextInt(12)) {
      case 0, 1, 2, 3, 4 -> {
        Decision decision = world.decide();
        int fate = random.nextInt(10);
        if (fate > 0) {
          world.carryOut(decision);
        }
        if (fate > 8) {
          world.carryOut(decision);
        }
        if (random.nextInt(10) == 0) {
          late.add(decision);
        }
      }
      case 5, 6 -> world.operatorActs();
      case 7, 8 -> world.guestFollows();
      case 9 -> world.now = world.now.plus(Duration.ofSeconds(random.nextInt(90)));
      case 10 -> {
        if (!late.isEmpty()) {
          world.carryOut(late.pop());
        }
      }
      default -> {
        int rare = random.nextInt(30);
        if (rare == 0) {
          world.deleting = true;
        } else if (rare < 4) {
          world.halt(!world.halted);
        } else if (rare < 6) {
          world.operatorAnswers = !world.operatorAnswers;
        } else if (rare < 8) {
          world.connected = !world.connected;
        }
      }
    }
    world.guestWrites();
  }
}
