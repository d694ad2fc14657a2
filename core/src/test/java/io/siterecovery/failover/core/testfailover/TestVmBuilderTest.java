package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.GuestIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TestVmBuilderTest {

  private static final YAMLMapper YAML = new YAMLMapper();

  @Test
  void a_copy_keeps_its_uuid_and_has_no_way_into_a_production_network() throws IOException {
    JsonNode copy = TestVmBuilder.of(read("in"), "dr-test-isolated", "uid-1", Set.of("installer"));
    assertThat(copy).isEqualTo(read("out"));
  }

  @Test
  void an_instance_type_gives_a_copy_no_network_or_device() throws IOException {
    String spec =
        "spec: {cpu: {guest: 2}, hostDevices: [{name: nic}], annotations: {v1.multus-cni.io/default-network: shop/lan, kubevirt.io/a: b}}";
    JsonNode wanted = YAML.readTree("spec: {cpu: {guest: 2}, annotations: {kubevirt.io/a: b}}");
    ObjectNode type = (ObjectNode) YAML.readTree(spec);
    ObjectNode revision = (ObjectNode) YAML.readTree("data: {%s}".formatted(spec));

    TestVmBuilder.restrict(ResourceKind.INSTANCETYPE, type);
    TestVmBuilder.restrict(ResourceKind.CONTROLLER_REVISION, revision);

    assertThat(type).isEqualTo(wanted);
    assertThat(revision.get("data")).isEqualTo(wanted);
  }

  @Test
  void a_copy_has_no_access_to_files_of_its_node() throws IOException {
    JsonNode vm =
        YAML.readTree(
            """
            spec: {template: {spec: {volumes: [
              {name: a, hostDisk: {path: /data/a.img, type: Disk}},
              {name: b, hostDisk: {path: /data/b.img, capacity: 5Gi}}]}}}
            """);
    assertThat(TestVmBuilder.of(vm, "test", "uid-1", Set.of()).at("/spec/template/spec/volumes"))
        .isEqualTo(
            YAML.readTree(
                "[{name: a, emptyDisk: {capacity: 1Gi}}, {name: b, emptyDisk: {capacity: 5Gi}}]"));
  }

  /** KubeVirt would give the copy a random one, under which its TPM has no state. */
  @Test
  void a_vm_without_a_uuid_gets_the_one_that_kubevirt_derives_from_its_name() throws IOException {
    JsonNode vm = YAML.readTree("{metadata: {name: web}, spec: {template: {spec: {}}}}");
    ObjectNode atHome = vm.deepCopy();
    GuestIdentity.complete(atHome);
    String uuid = "/spec/template/spec/domain/firmware/uuid";

    assertThat(TestVmBuilder.of(vm, "test", "uid-1", Set.of()).at(uuid).asText())
        .isNotEmpty()
        .isEqualTo(atHome.at(uuid).asText());
  }

  @Test
  void the_base_of_an_ephemeral_disk_is_missing_unless_it_was_copied() throws IOException {
    JsonNode vm =
        YAML.readTree(
            "spec: {template: {spec: {volumes: [{name: a, ephemeral: {persistentVolumeClaim: {claimName: base}}}]}}}");

    assertThat(TestVmBuilder.missingClaim(vm, Set.of("root"))).contains("base");
    assertThat(TestVmBuilder.missingClaim(vm, Set.of("base"))).isEmpty();
  }

  @Test
  void static_addresses_are_suspected_only_on_other_networks_than_the_pod_network()
      throws IOException {
    assertThat(TestVmBuilder.addressHint(read("in")).orElseThrow()).contains("static IP address");
    assertThat(TestVmBuilder.addressHint(read("out"))).isEmpty();
  }

  @Test
  void a_tpm_without_its_state_is_reported() {
    assertThat(TestVmBuilder.omissions(Set.of(), Set.of(), true, List.of()).orElseThrow())
        .contains("empty TPM");
    assertThat(TestVmBuilder.omissions(Set.of(), Set.of(), false, List.of())).isEmpty();
  }

  private static JsonNode read(String name) throws IOException {
    return YAML.readTree(
        TestVmBuilderTest.class.getResourceAsStream("/machine-copy/" + name + ".yaml"));
  }
}
