package io.siterecovery.pgctl.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node n1 of the site one is down, with a VM of shop/web that can restart there. */
class RecoverNodeCommandTest {

  private static final String GROUPS = "/one/apis/siterecovery.trilio.io/v1alpha1/protectiongroups";

  private FakeClusters fake;
  private ObjectNode web;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    fake = new FakeClusters(folder);
    fake.put("one", ResourceKind.NODE, "n1", "spec: {}");
    satellite("Retain");
    web = down("shop/web", "one");
    fake.beforeWrite =
        _ -> {
          web.withObject("/status").remove("findings");
          web.withObject("/status/virtualMachines/0").put("availability", "Running");
        };
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  @Test
  void the_node_is_tainted_if_no_group_can_lose_writes() throws Exception {
    assertThat(recover("-n", "shop")).isZero();
    assertThat(fake.writes).containsExactly("PUT one nodes");
  }

  @Test
  void a_group_of_another_namespace_that_must_fail_over_prevents_the_taint() {
    down("staging/db", "two");
    refuses("staging/db has to fail over to two", "-n", "shop");
    refuses("staging/db has to fail over to two", "-n", "shop", "--to", "one");
    refuses("pgctl node recover n1", "-n", "shop", "--dry-run");
  }

  @Test
  void a_user_who_has_seen_the_risk_can_choose_the_site() throws Exception {
    fake.put(
        "one",
        ResourceKind.PROTECTION_GROUP,
        "staging/db",
        "{spec: {virtualMachines: [{name: vm}]}, status: {findings: [{severity: Info, reason: InOperation, message: busy, count: 0, subjects: [], details: []}]}}");
    refuses("staging/db is in a failover");
    assertThat(recover("--to", "one")).isZero();
    assertThat(fake.printed()).contains("staging/db is in a failover");
    assertThat(fake.writes).containsExactly("PUT one nodes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "{}",
        "{activeCluster: one, virtualMachines: [{name: vm, state: Running, availability: Running}]}",
        "{activeCluster: one, virtualMachines: [{name: vm, state: Running, availability: Unknown}]}"
      })
  void a_vm_on_the_node_that_no_finding_names_prevents_the_taint(String status) throws Exception {
    guest("staging", "Always", "n1");
    fake.put(
        "one",
        ResourceKind.PROTECTION_GROUP,
        "staging/db",
        "{spec: {virtualMachines: [{name: vm}]}, status: %s}".formatted(status));
    refuses("staging/db has no current status");
    refuses("staging/db has no current status", "-n", "shop", "--to", "one");
    assertThat(recover("--to", "one")).isZero();
    assertThat(fake.printed()).contains("staging/db has no current status");
  }

  @Test
  void advice_to_restart_counts_only_while_it_is_current() {
    web.withObject("/status").put("reportedAt", Instant.now().minusSeconds(600).toString());
    refuses("shop/web has no current status");
    web.withObject("/status")
        .put("reportedAt", Instant.now().toString())
        .put("observedGeneration", 0);
    refuses("shop/web has no current status");
  }

  @ParameterizedTest
  @CsvSource({"Always, n2", "Halted, n1"})
  void a_group_whose_vms_the_taint_does_not_start_needs_no_status(String strategy, String node)
      throws Exception {
    guest("staging", strategy, node);
    fake.put(
        "one",
        ResourceKind.PROTECTION_GROUP,
        "staging/db",
        "spec: {virtualMachines: [{name: vm}]}");
    assertThat(recover()).isZero();
  }

  @Test
  void a_user_who_sees_only_one_namespace_cannot_taint_the_node() {
    fake.serve(
        GROUPS,
        exchange -> {
          try (exchange) {
            FakeClusters.respond(exchange, 403, ResourceJson.mapper().createObjectNode());
          }
        });
    refuses("you may not list the ProtectionGroups of all namespaces");
  }

  @Test
  void the_groups_are_read_again_just_before_the_taint() throws Exception {
    AtomicInteger reads = new AtomicInteger();
    ObjectNode late = down("staging/db", "two");
    fake.serve(
        GROUPS,
        exchange -> {
          ObjectNode list = ResourceJson.mapper().createObjectNode();
          list.putArray("items").addAll(reads.getAndIncrement() == 0 ? List.of() : List.of(late));
          try (exchange) {
            FakeClusters.respond(exchange, 200, list);
          }
        });
    assertThat(recover("-n", "shop")).isOne();
    assertThat(fake.printed()).contains("The VMs were not restarted", "staging/db");
    assertThat(fake.writes).isEmpty();
  }

  @Test
  void a_satellite_that_would_lose_its_replicas_prevents_the_taint() {
    satellite("Delete");
    refuses("the deletionPolicy Delete");
    refuses("the deletionPolicy Delete", "--to", "one");
  }

  private void refuses(String why, String... options) {
    assertThatThrownBy(() -> recover(options)).hasMessageContainingAll("nothing was changed", why);
    assertThat(fake.writes).isEmpty();
  }

  private int recover(String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("n1", "--force", "--timeout", "1"));
    arguments.addAll(List.of(options));
    return fake.run(RecoverNodeCommand::new, arguments.toArray(String[]::new));
  }

  private void satellite(String policy) {
    fake.put(
        "one",
        ResourceKind.LINSTOR_SATELLITE,
        "n1",
        "spec: {deletionPolicy: %s}".formatted(policy));
  }

  private void guest(String namespace, String strategy, String node) {
    fake.put(
        "one",
        ResourceKind.VIRTUAL_MACHINE,
        namespace + "/vm",
        "spec: {runStrategy: %s}".formatted(strategy));
    fake.put(
        "one",
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        namespace + "/vm",
        "status: {phase: Running, nodeName: %s}".formatted(node));
  }

  private ObjectNode down(String group, String target) {
    guest(group.substring(0, group.indexOf('/')), "Always", "n1");
    return fake.put(
        "one",
        ResourceKind.PROTECTION_GROUP,
        group,
        """
        spec: {virtualMachines: [{name: vm}]}
        status:
          activeCluster: one
          observedGeneration: 1
          reportedAt: '%3$s'
          virtualMachines: [{name: vm, state: Running, availability: Down}]
          findings:
            - severity: Critical
              reason: HostLost
              about: {kind: Node, name: n1}
              subjects: [{kind: VirtualMachine, name: vm}]
              count: 1
              message: n1 is down
              details: [%s has to fail over to %s]
              action: {type: RecoverNode, name: one, target: %2$s}
        """
            .formatted(group, target, Instant.now()));
  }
}
