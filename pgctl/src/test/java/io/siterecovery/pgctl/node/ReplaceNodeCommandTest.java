package io.siterecovery.pgctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The node n1 of the site one is off. The other replica of its disk is UpToDate at the site two.
 */
class ReplaceNodeCommandTest {

  @TempDir private Path folder;
  @AutoClose private FakeClusters fake;

  @BeforeEach
  void start() throws IOException {
    fake = new FakeClusters(folder);
    fake.put("one", ResourceKind.NODE, "n1", "spec: {}");
    fake.put("one", ResourceKind.NODE, "n2", "spec: {}");
    zone(Instant.now());
    fake.serve("/v1/", this::linstor);
  }

  @Test
  void a_disk_that_was_in_sync_or_whose_vm_runs_needs_no_further_consent() throws Exception {
    group("Stopped", "InSync");
    assertThat(replace()).isZero();
    group("Running", "Unknown");
    assertThat(replace()).isZero();
  }

  @Test
  void a_vm_on_the_node_needs_consent_although_no_finding_names_it() throws Exception {
    group("Running", "InSync");
    fake.put("one", ResourceKind.VIRTUAL_MACHINE, "vm", "spec: {runStrategy: Always}");
    fake.put(
        "one",
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "vm",
        "status: {phase: Running, nodeName: n1}");
    needsConsent("shop/db has no current status");
  }

  @Test
  void a_stopped_vm_whose_other_replica_is_behind_needs_consent() throws Exception {
    group("Stopped", "Behind");
    needsConsent("n1 may have writes to PVC shop/disk");
  }

  @Test
  void a_stale_status_does_not_show_that_the_disk_was_in_sync() throws Exception {
    group("Stopped", "InSync");
    zone(Instant.now().minusSeconds(600));
    needsConsent("n1 may have writes to PVC shop/disk");
  }

  private void needsConsent(String warning) throws Exception {
    assertThat(replace()).isOne();
    assertThat(fake.printed().replaceAll("\\s+", " ")).contains(warning, "--accept-loss");
    assertThat(fake.writes).isEmpty();
    assertThat(fake.run(ReplaceNodeCommand::new, "n1", "--force", "--accept-loss")).isZero();
    assertThat(fake.writes).contains("DELETE /v1/nodes/n1/lost");
  }

  private int replace() throws Exception {
    return fake.run(ReplaceNodeCommand::new, "n1", "--force");
  }

  private void zone(Instant reportedAt) {
    fake.put(
        "three",
        ResourceKind.PROTECTION_ZONE,
        "dr-prod/prod",
        "{spec: {primary: {name: one}, dr: {name: two}, linstor: {url: '%s'}}, status: {reportedAt: '%s'}}"
            .formatted(
                fake.connection().sites().getFirst().api().address().resolve("/"), reportedAt));
  }

  private void group(String availability, String standby) {
    fake.put(
        "one",
        ResourceKind.PROTECTION_GROUP,
        "db",
        """
        spec: {virtualMachines: [{name: vm}]}
        status:
          activeCluster: one
          virtualMachines:
            - {name: vm, state: %s, availability: %1$s, volumes: [{pvc: disk, drbdResource: r, standby: %s}]}
        """
            .formatted(availability, standby));
  }

  private void linstor(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String body =
        switch (path) {
          case "/v1/nodes" -> "[{'name':'n2','connection_status':'ONLINE'}]";
          case "/v1/view/storage-pools" -> "[{'node_name':'n2','storage_pool_name':'thin'}]";
          case "/v1/view/resources" ->
              """
              [{'name':'r','node_name':'n1','volumes':[{'storage_pool_name':'thin'}]},
               {'name':'r','node_name':'remote','volumes':[{'state':{'disk_state':'UpToDate'}}]}]\
              """;
          default -> "[]";
        };
    if (!exchange.getRequestMethod().equals("GET")) {
      fake.writes.add(exchange.getRequestMethod() + " " + path);
    }
    try (exchange) {
      FakeClusters.respond(exchange, 200, ResourceJson.mapper().readTree(body.replace('\'', '"')));
    }
  }
}
