package io.siterecovery.pgctl.deployment.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Blocked;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Failed;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Waiting;
import io.siterecovery.pgctl.guest.GuestLog;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class VerifyChecksTest {

  private static final JsonNode PENDING = yaml("status: {phase: Pending}");
  private static final JsonNode BOUND = yaml("status: {phase: Bound}");

  @Test
  void a_guest_passes_only_with_all_acknowledged_writes_and_one_of_its_own() {
    assertThat(VerifyChecks.boot(GuestLog.EMPTY, 30)).isEmpty();
    assertThat(boot("found 30 missing 0\nwrote 31")).isEqualTo(VerifyState.DONE);
    is(Blocked.class, "not acknowledged write 31", boot("found 30 missing 0"));
    is(Failed.class, "ends at write 29", boot("found 29 missing 0\nwrote 30\nwrote 31"));
    is(Failed.class, "lacks 1 of the writes", boot("found 30 missing 1\nwrote 31"));
    is(Failed.class, "error for 1 write", boot("found 30 missing 0\nfailed 31\nwrote 31"));
    is(Failed.class, "when it read its disk", boot("unreadable 0"));
  }

  @Test
  void a_disk_that_cannot_be_filled_names_the_cause() {
    JsonNode old =
        yaml("{reason: ProvisioningFailed, message: busy, lastTimestamp: '2030-01-01T00:00:00Z'}");
    JsonNode last =
        yaml(
            "{reason: ProvisioningFailed, message: no space, lastTimestamp: '2030-01-01T00:00:09Z'}");

    is(Waiting.class, "no volume yet", VerifyChecks.fillPod(PENDING, PENDING, List.of()));
    is(Blocked.class, "no space", VerifyChecks.fillPod(PENDING, PENDING, List.of(last, old)));
    is(Waiting.class, "not finished", VerifyChecks.fillPod(PENDING, BOUND, List.of(last)));
    is(Blocked.class, "Set --image", fill("Pending", "waiting: {reason: ImagePullBackOff}"));
    is(Waiting.class, "not finished", fill("Pending", "waiting: {reason: ContainerCreating}"));
    is(
        Failed.class,
        "device_ownership_from_security_context",
        fill("Failed", "terminated: {message: 'dd: /disk: Permission denied'}"));
  }

  /** As a diskless node reported it while it could not reach the replicas. */
  @Test
  void a_volume_that_keeps_failing_to_attach_blocks_a_pod_until_that_runs() {
    String pod = "{metadata: {name: p}, spec: {nodeName: n2}, status: {phase: %s}}";
    String event =
        "{involvedObject: {name: p}, reason: FailedMapVolume, count: %d, message: failed to set source device readwrite}";
    JsonNode pending = yaml(pod.formatted("Pending"));
    List<JsonNode> repeated = List.of(yaml(event.formatted(4)));

    is(
        Blocked.class,
        "node n2 cannot use the volume: FailedMapVolume",
        VerifyChecks.volumeObstacle(pending, repeated).orElseThrow());
    assertThat(VerifyChecks.volumeObstacle(pending, List.of(yaml(event.formatted(1))))).isEmpty();
    assertThat(VerifyChecks.volumeObstacle(yaml(pod.formatted("Running")), repeated)).isEmpty();
  }

  @Test
  void a_slow_vm_is_waited_for_and_one_without_a_node_is_not() {
    is(
        Waiting.class,
        "Starting",
        VerifyChecks.starting(yaml("status: {printableStatus: Starting}")));
    is(
        Blocked.class,
        "ErrorUnschedulable: Insufficient memory",
        VerifyChecks.starting(
            yaml(
                """
                status:
                  printableStatus: ErrorUnschedulable
                  conditions: [{type: PodScheduled, status: 'False', message: Insufficient memory}]
                """)));
  }

  @Test
  void a_status_from_before_the_failover_does_not_count_as_ready() {
    Group group =
        new Group(
            "quorum",
            yaml(
                """
                status:
                  activeCluster: one
                  replicationHealth: Healthy
                  conditions: [{type: ReadyForFailover, status: 'True', reason: Ready}]
                """));

    assertThat(VerifyChecks.ready(group, "one")).isEqualTo(VerifyState.DONE);
    assertThat(VerifyChecks.ready(group, "two")).isInstanceOf(Blocked.class);
  }

  @Test
  void an_initial_sync_is_waited_for_only_while_the_replicas_are_connected() {
    JsonNode request = yaml("status: {phase: Syncing, message: copying}");

    is(
        Waiting.class,
        "copying",
        VerifyChecks.protection(request, List.of(yaml("status: {connection: Connected}"))));
    is(
        Blocked.class,
        "ports 7000 to 7999",
        VerifyChecks.protection(request, List.of(yaml("status: {connection: Connecting}"))));
  }

  @Test
  void a_test_that_cannot_run_fails_with_its_cause() {
    is(
        Failed.class,
        "1 VM failed: did not start",
        VerifyChecks.test(
            yaml(
                "status: {result: Failed, message: 1 VM failed, virtualMachines: [{message: did not start}]}")));
    is(
        Failed.class,
        "no VolumeSnapshotClass",
        VerifyChecks.test(yaml("status: {result: Failed, message: no VolumeSnapshotClass}")));
    is(Blocked.class, "has not responded", VerifyChecks.test(yaml("{}")));
  }

  @Test
  void a_failed_failover_ends_the_step_unless_only_the_vm_is_slow() {
    String failed =
        "status: {state: Failed, message: why, conditions: [{type: Succeeded, status: 'False', reason: %s, message: why}]}";

    is(
        Failed.class,
        "why (DataNotProven)",
        VerifyChecks.failover(yaml(failed.formatted("DataNotProven"))));
    assertThat(VerifyChecks.failover(yaml(failed.formatted("TargetDidNotStart"))))
        .isEqualTo(VerifyState.DONE);
  }

  @Test
  void only_a_class_that_plainly_has_no_second_replica_is_refused_early() {
    String linstor = "{provisioner: linstor.csi.linbit.com, parameters: {%s}}";

    assertThat(VerifyChecks.unreplicated(yaml(linstor.formatted("autoPlace: '1'")))).isPresent();
    assertThat(VerifyChecks.unreplicated(yaml("provisioner: rbd.csi.ceph.com"))).isPresent();
    assertThat(VerifyChecks.unreplicated(yaml(linstor.formatted("placementCount: '2'")))).isEmpty();
    assertThat(VerifyChecks.unreplicated(yaml(linstor.formatted("resourceGroup: geo")))).isEmpty();
  }

  @Test
  void an_object_is_a_runs_own_only_with_both_its_name_and_its_label() {
    String run = VerifyRun.newName();
    String labelled = "{name: %s, labels: {" + VerifyRun.LABEL + ": " + run + "}}";

    assertThat(VerifyRun.nameOf(yaml(labelled.formatted(run + "-fill")))).contains(run);
    assertThat(VerifyRun.nameOf(yaml("name: " + run + "-backing"))).contains(run);
    assertThat(VerifyRun.nameOf(yaml("name: " + run))).isEmpty();
    assertThat(VerifyRun.nameOf(yaml(labelled.formatted("database")))).isEmpty();
    assertThat(VerifyRun.nameOf(yaml("name: site-recovery-verify-x"))).isEmpty();
  }

  private static VerifyState boot(String log) {
    return VerifyChecks.boot(GuestLog.of(log), 30).orElseThrow();
  }

  private static VerifyState fill(String phase, String state) {
    JsonNode pod =
        yaml("status: {phase: %s, containerStatuses: [{state: {%s}}]}".formatted(phase, state));
    return VerifyChecks.fillPod(pod, BOUND, List.of());
  }

  private static void is(Class<? extends VerifyState> kind, String text, VerifyState state) {
    assertThat(state).isInstanceOf(kind).asString().contains(text);
  }

  private static JsonNode yaml(String text) {
    return ResourceJson.mapper().valueToTree(new Yaml().load(text));
  }
}
