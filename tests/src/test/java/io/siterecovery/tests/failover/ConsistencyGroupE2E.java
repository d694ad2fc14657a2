package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A VM whose two disks are volumes of one DRBD resource. */
@Tag("restore")
@Stepwise
class ConsistencyGroupE2E {

  private static final String NAMESPACE = SnapshottedVm.NAMESPACE;

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() -> new FailoverWorld(EmbeddedWorld::withoutQuorum));

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;
  private final SnapshottedVm db;

  ConsistencyGroupE2E(FailoverWorld in) {
    this.in = in;
    pgctl = new PgctlPrompt(in.world);
    db = new SnapshottedVm(in, "db");
  }

  @Test
  @Order(1)
  void it_is_protected_and_tested() throws IOException {
    String twoSites =
        Files.readString(Path.of("../deploy/linstor/two-sites/storage-class.yaml"))
            .replace("linstor-geo", "two-sites");
    in.primary.apply(twoSites);
    in.dr.apply(twoSites);
    in.primary.apply(member("db-log"));
    in.primary.apply(member("db-data"));
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: db, namespace: production}
        spec:
          runStrategy: Always
          template:
            spec:
              domain: {resources: {requests: {memory: 1Gi}}}
              volumes:
                - {name: log, persistentVolumeClaim: {claimName: db-log}}
                - {name: data, persistentVolumeClaim: {claimName: db-data}}
        """);
    db.awaitRunning(in.primary);
    in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, "db", "db"));
    db.awaitReady(in.primary);
    assertThat(resources(in.primary)).singleElement().asString().startsWith("cg-");

    succeeds("test db -n production");
    await().atMost(TIMEOUT).until(() -> in.world.linstor().leftovers().isEmpty());
  }

  @Test
  @Order(2)
  void snapshots_wait_for_their_class_and_leave_nothing_behind() throws IOException {
    db.schedule("0 0 29 2 *", 7);
    eventually(() -> db.condition(in.primary, "SnapshotsCurrent"), "group-snapshot-class.yaml");
    assertThat(in.world.linstor().leftovers()).isEmpty();

    String snapshotClass = Files.readString(Path.of("../deploy/linstor/group-snapshot-class.yaml"));
    in.primary.apply(snapshotClass);
    in.dr.apply(snapshotClass);
    eventually(() -> db.condition(in.primary, "SnapshotsCurrent"), "Current:");
    assertThat(in.world.linstor().leftovers()).hasSize(1);
    assertThat(db.snapshots(in.primary)).as("VirtualMachineSnapshots").isEmpty();
  }

  @Test
  @Order(3)
  void its_disks_go_back_together_and_stay_one_resource() {
    assertThat(pgctl.type(db.command("--at latest --disk data --yes")).text())
        .contains("they go back together. Add log to --disk");

    db.restore("--at latest --yes");

    db.awaitReady(in.primary);
    assertThat(db.wentBackTo()).isNotEmpty();
    assertThat(resources(in.primary)).singleElement().asString().startsWith("restored-");
    assertThat(db.restore("--list")).containsPattern("2/2 +Ready");
  }

  @Test
  @Order(4)
  void its_disks_match_after_an_emergency_and_its_split_brain_is_repaired() {
    in.world.setDrbdActions("prod", "Agent");
    db.missWrites();
    in.world.powerOff("cluster1");
    eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
    assertThat(succeeds("failover db -n production --emergency --force --yes --accept-loss"))
        .doesNotContain("different times");

    in.world.powerOn("cluster1");
    in.world.healReplication();
    eventually(() -> db.status(in.dr, "{..volumes[*].standby}"), "Diverged");
    // Until its node reports again, the replica looks as it did before the power cut.
    eventually(() -> db.status(in.dr, "{..divergence.until}"), "Z");
    succeeds("reprotect db -n production --discard --yes --accept-loss");
    db.failOver(in.dr, in.primary);
  }

  @Test
  @Order(5)
  void a_label_that_cdi_hides_from_the_driver_is_reported() {
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: erp, namespace: production}
        spec:
          runStrategy: Always
          dataVolumeTemplates: [%s, %s]
          template:
            spec:
              domain: {resources: {requests: {memory: 1Gi}}}
              volumes: [{name: log, dataVolume: {name: erp-log}}, {name: data, dataVolume: {name: erp-data}}]
        """
            .formatted(labeledBlank("erp-log"), labeledBlank("erp-data")));
    SnapshottedVm erp = new SnapshottedVm(in, "erp");
    erp.awaitRunning(in.primary);
    in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, "erp", "erp"));
    eventually(() -> erp.status(in.primary, "{.status.findings}"), "are separate DRBD resources");
    assertThat(db.status(in.primary, "{.status.findings}")).doesNotContain("separate");

    in.primary.ok(
        "label",
        "pvc",
        "erp-log",
        "erp-data",
        "-n",
        NAMESPACE,
        "linstor.csi.linbit.com/consistency-group-");
    await()
        .atMost(TIMEOUT)
        .until(() -> !erp.status(in.primary, "{.status.findings}").contains("separate"));
  }

  private List<String> resources(Kubectl site) {
    return Stream.of(db.status(site, "{..volumes[*].drbdResource}").split(" ")).distinct().toList();
  }

  private String succeeds(String command) {
    Kubectl.Answer answer = pgctl.type(command);
    assertThat(answer.code()).as(answer.text()).isZero();
    return answer.text();
  }

  private static String labeledBlank(String name) {
    return "{metadata: {name: %s, labels: {linstor.csi.linbit.com/consistency-group: erp}}, spec: {source: {blank: {}}, storage: {storageClassName: two-sites, resources: {requests: {storage: 1Gi}}}}}"
        .formatted(name);
  }

  private static String member(String name) {
    return """
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: %s, namespace: production, labels: {linstor.csi.linbit.com/consistency-group: db}}
    spec: {storageClassName: two-sites, accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 1Gi}}}
    """
        .formatted(name);
  }
}
