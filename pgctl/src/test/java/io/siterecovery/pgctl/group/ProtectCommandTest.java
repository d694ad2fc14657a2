package io.siterecovery.pgctl.group;

import static io.siterecovery.model.ResourceKind.PERSISTENT_VOLUME_CLAIM;
import static io.siterecovery.model.ResourceKind.PROTECTION_REQUEST;
import static io.siterecovery.model.ResourceKind.PROTECTION_ZONE;
import static io.siterecovery.model.ResourceKind.VIRTUAL_MACHINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectCommandTest {

  private final FakeClusters clusters;

  ProtectCommandTest(@TempDir Path folder) throws IOException {
    clusters = new FakeClusters(folder);
    clusters.put(
        "three",
        PROTECTION_ZONE,
        "dr-prod/prod",
        "spec: {storageModel: drbd-operator, primary: {name: east}, dr: {name: west}}");
  }

  @AfterEach
  void stop() {
    clusters.close();
  }

  @Test
  void the_request_of_a_namesake_is_not_taken_for_the_vms_own() throws Exception {
    request("protect-db", "crm", "all writes are replicated");
    request("protect-shop-db", "crm", "all writes are replicated");
    assertThat(clusters.run(ProtectCommand::new, "db", "--no-wait")).isZero();
    assertThat(created()).singleElement().asString().matches("protect-db-[0-9a-f]+ east");
  }

  @Test
  void a_request_with_another_name_is_found() throws Exception {
    request("from-git", "shop", "all writes are replicated");
    assertThat(clusters.run(ProtectCommand::new, "db")).isZero();
    assertThat(clusters.writes).isEmpty();
  }

  @Test
  void a_request_that_reports_a_fault_is_no_success() throws Exception {
    request("protect-db", "shop", "replication is interrupted");
    assertThat(clusters.run(ProtectCommand::new, "db")).isOne();
    assertThat(clusters.printed()).contains("replication is interrupted");
  }

  @Test
  void a_request_that_is_being_deleted_is_no_success() {
    request("protect-db", "shop", "all writes are replicated")
        .withObject("/metadata")
        .put("deletionTimestamp", "2026-01-01T00:00:00Z");
    assertThatThrownBy(() -> clusters.run(ProtectCommand::new, "db"))
        .hasMessageContaining("still being removed")
        .hasMessageContaining("wait --for=delete protect/protect-db -n dr-prod");
  }

  @Test
  void the_source_is_the_site_where_the_vm_runs() throws Exception {
    vm("one", "Stopped", true);
    vm("two", "Running", true);
    clusters.run(ProtectCommand::new, "db", "--no-wait");
    assertThat(created()).containsExactly("protect-db west");
  }

  @Test
  void the_source_of_a_stopped_vm_is_the_site_that_has_its_disks() throws Exception {
    vm("one", "Stopped", false);
    vm("two", "Stopped", true);
    clusters.run(ProtectCommand::new, "db", "--no-wait");
    assertThat(created()).containsExactly("protect-db west");
  }

  @Test
  void the_user_chooses_if_a_stopped_vm_has_disks_at_both_sites() throws Exception {
    vm("one", "Stopped", true);
    vm("two", "Stopped", true);
    assertThatThrownBy(() -> clusters.run(ProtectCommand::new, "db", "--no-wait"))
        .hasMessageContaining("--from");
    assertThatThrownBy(() -> clusters.run(ProtectCommand::new, "db", "--from", "north"))
        .hasMessageContaining("east or west");
    clusters.run(ProtectCommand::new, "db", "--no-wait", "--from", "dr");
    assertThat(created()).containsExactly("protect-db west");
  }

  private ObjectNode request(String name, String namespace, String message) {
    return clusters.put(
        "three",
        PROTECTION_REQUEST,
        "dr-prod/" + name,
        "{spec: {vmName: db, vmNamespace: %s}, status: {phase: Protected, message: %s}}"
            .formatted(namespace, message));
  }

  private void vm(String cluster, String status, boolean hasDisk) {
    clusters.put(
        cluster,
        VIRTUAL_MACHINE,
        "db",
        "{spec: {template: {spec: {volumes: [{persistentVolumeClaim: {claimName: root}}]}}}, status: {printableStatus: %s}}"
            .formatted(status));
    if (hasDisk) {
      clusters.put(cluster, PERSISTENT_VOLUME_CLAIM, "root", "{}");
    }
  }

  /** The name and the source of each request that pgctl has created. */
  private List<String> created() {
    return clusters.objects.values().stream()
        .filter(object -> object.path("spec").has("sourceCluster"))
        .map(request ->
            request.at("/metadata/name").asText()
                + " "
                + request.at("/spec/sourceCluster").asText())
        .toList();
  }
}
