package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A VM with two disks, one of which stops replicating before its site is lost. */
@Tag("data-loss")
@Stepwise
class MismatchedDisksE2E {

  private static final String NAMESPACE = SnapshottedVm.NAMESPACE;
  private static final String TIME = "[-\\d]+ [:\\d]+ UTC";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() -> new FailoverWorld(EmbeddedWorld::withoutQuorum));

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;
  private final SnapshottedVm db;

  MismatchedDisksE2E(FailoverWorld in) {
    this.in = in;
    pgctl = new PgctlPrompt(in.world);
    db = new SnapshottedVm(in, "db");
  }

  @Test
  @Order(1)
  void a_healthy_synchronous_vm_gets_no_warning() throws IOException {
    String twoSites =
        Files.readString(Path.of("../deploy/linstor/two-sites/storage-class.yaml"))
            .replace("linstor-geo", "two-sites");
    in.primary.apply(twoSites);
    in.dr.apply(twoSites);
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: db, namespace: production}
        spec:
          runStrategy: Always
          dataVolumeTemplates: [%s, %s]
          template:
            spec:
              domain: {resources: {requests: {memory: 1Gi}}}
              volumes: [{name: log, dataVolume: {name: db-log}}, {name: data, dataVolume: {name: db-data}}]
        """
            .formatted(blank("db-log"), blank("db-data")));
    db.awaitRunning(in.primary);
    in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, "db", "db"));
    FailoverWorld.healthy(in.primary, NAMESPACE, "db");
    eventually(() -> assertThat(db.condition(in.primary, "ReadyForFailover")).startsWith("Ready:"));

    assertThat(dryRun() + db.condition(in.primary, "ReadyForEmergency"))
        .contains("Data loss: none")
        .doesNotContain("different times");
  }

  @Test
  @Order(2)
  void snapshots_without_a_guest_agent_are_not_said_to_match() {
    db.firstSnapshot();

    eventually(() ->
        assertThat(db.condition(in.primary, "SnapshotsCurrent"))
            .startsWith("NotFrozen:")
            .endsWith("Install the QEMU guest agent"));
    assertThat(db.restore("--list")).containsPattern("2/2, \\d+ s apart +Ready");
    assertThat(pgctl.type(db.command("--at latest")).text())
        .contains("No guest agent froze the file systems", "they may not match each other");
  }

  @Test
  @Order(3)
  void a_test_says_that_it_used_the_old_data_of_a_disconnected_disk() {
    String log = in.primary.field("pvc", "db-log", NAMESPACE, "{.spec.volumeName}");
    String host = in.primary.field("vmi", "db", NAMESPACE, "{.status.nodeName}");
    assertThat(in.world.drbd().run(host, List.of("drbdadm", "disconnect", log)).exitCode())
        .isZero();
    eventually(
        () -> assertThat(db.condition(in.primary, "ReadyForEmergency")).startsWith("DataAtRisk"));

    assertThat(oneLine(pgctl.type("test db -n production").text()))
        .containsPattern("the test used old data.*db-log is from " + TIME)
        .doesNotContain("db-data is from");
  }

  @Test
  @Order(4)
  void the_forecast_the_confirmation_and_the_failover_name_the_disks() {
    eventually(() -> assertThat(dryRun()).contains("different times"));
    in.world.powerOff("cluster1");
    eventually(() ->
        assertThat(db.condition(in.dr, "ReadyForEmergency"))
            .contains("cluster1 is unreachable", "The disks of db may be from different times"));
    String warning =
        "db (has|may have) disks from different times.* db-log at %1$s, db-data at %1$s\\. Its newest snapshot is from %1$s"
            .formatted(TIME);

    assertThat(dryRun()).containsPattern(warning);
    Kubectl.Answer result =
        pgctl.type("failover db -n production --emergency --force --yes --accept-loss");

    assertThat(result.code()).as(result.text()).isZero();
    assertThat(oneLine(result.text())).containsPattern("now running on cluster2.*" + warning);
    assertThat(
            in.dr.ok(
                "get",
                "failovers",
                "-n",
                NAMESPACE,
                "-o",
                "jsonpath={.items[*].status.dataLoss.diskMismatches[*].reason}"))
        .contains("Different");
  }

  private String dryRun() {
    return oneLine(pgctl.type("failover db -n production --emergency --dry-run").text());
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s+", " ");
  }

  private static String blank(String name) {
    return "{metadata: {name: %s}, spec: {source: {blank: {}}, storage: {storageClassName: two-sites, resources: {requests: {storage: 1Gi}}}}}"
        .formatted(name);
  }

  private static void eventually(Runnable assertion) {
    await()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(TIMEOUT.dividedBy(3))
        .untilAsserted(assertion::run);
  }
}
