package io.siterecovery.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionCopyTest {

  private static final YAMLMapper YAML = new YAMLMapper();

  private static final Adaptation OTHER_SITE =
      new Adaptation(
          Map.of("linstor-here", "linstor-there"),
          Map.of("default", "02:00:00:00:00:99", "lan", "02:00:00:00:00:02"));

  @ParameterizedTest
  @CsvSource({
    "vm-running",
    "vm-strategy",
    "vm-macs",
    "vm-revision",
    "claim",
    "claim-mapped",
    "volume",
    "secret",
    "service-account",
    "network",
    "revision",
    "owned",
    "claim-old-class"
  })
  void copy_is_halted_unbound_and_tied_to_nothing(String name) throws IOException {
    JsonNode source = golden("in-" + name);
    JsonNode before = source.deepCopy();
    ResourceKind kind = kind(source);
    ObjectNode copy = DefinitionCopy.of(kind, source, OTHER_SITE);
    assertThat(YAML.writeValueAsString(copy))
        .isEqualTo(YAML.writeValueAsString(golden("out-" + name)));
    assertThat(source).as("the source is left alone").isEqualTo(before);
    assertThat(DefinitionCopy.of(kind, copy, OTHER_SITE)).as("a copy of the copy").isEqualTo(copy);
    assertThat(Difference.between(copy, DefinitionCopy.comparedWith(copy, kind, copy))).isEmpty();
  }

  @Test
  void the_digest_ignores_the_run_state_and_the_fencing_token() throws IOException {
    JsonNode vm = golden("in-vm-strategy");
    ObjectNode halted = DefinitionCopy.of(kind(vm), vm, Adaptation.NONE);
    halted.withObject("/metadata/annotations").put("siterecovery.trilio.io/claim", "prod/a/1/1");
    halted.withObject("/metadata").put("resourceVersion", "77");
    assertThat(DefinitionCopy.digest(kind(vm), halted))
        .isEqualTo(DefinitionCopy.digest(kind(vm), vm));
    halted.withObject("/spec").put("runStrategy", "Once");
    assertThat(DefinitionCopy.digest(kind(vm), halted))
        .as("it would start by another strategy")
        .isNotEqualTo(DefinitionCopy.digest(kind(vm), vm));
  }

  @Test
  void digests_of_copies_that_did_not_say_what_can_be_unplugged_are_known() throws IOException {
    JsonNode vm = golden("in-vm-running");
    ObjectNode before = vm.deepCopy();
    ((ObjectNode) before.at("/spec/template/spec/volumes/2/dataVolume")).remove("hotpluggable");
    String digest = DefinitionCopy.digest(kind(vm), before);
    assertThat(digest).isNotEqualTo(DefinitionCopy.digest(kind(vm), vm));
    assertThat(DefinitionCopy.formerDigests(kind(vm), vm)).contains(digest);
  }

  @Test
  void digests_that_contain_marks_of_a_tool_that_was_unknown_then_are_known() throws IOException {
    ObjectNode vm = (ObjectNode) golden("in-vm-running");
    ObjectNode labels = vm.withObject("/metadata/labels");
    labels.put("tanka.dev/environment", "shop");
    String digest = DefinitionCopy.formerDigest(kind(vm), vm);
    labels.put("app.kubernetes.io/managed-by", "tanka");
    assertThat(DefinitionCopy.formerDigests(kind(vm), vm))
        .as("format 7 left out the second mark only")
        .contains(digest);
  }

  @Test
  void a_guest_keeps_its_machine_identity() throws IOException {
    JsonNode vm = golden("in-vm-macs");
    Adaptation running =
        new Adaptation(
            Map.of(),
            Map.of("lan", "02:07"),
            Optional.of("its-uuid"),
            Optional.of("its-serial"),
            Set.of());
    ObjectNode copy = DefinitionCopy.of(kind(vm), vm, running);
    assertThat(copy.at("/spec/template/spec/domain/firmware/uuid").asText()).isEqualTo("its-uuid");
    assertThat(copy.at("/spec/template/spec/domain/firmware/serial").asText())
        .isEqualTo("its-serial");
    ObjectNode whileOff = DefinitionCopy.of(kind(vm), vm, Adaptation.NONE);
    assertThat(whileOff).isNotEqualTo(copy);
    DefinitionCopy.keepIdentity(whileOff, copy);
    assertThat(whileOff).isEqualTo(copy);
    Adaptation other =
        new Adaptation(
            Map.of(), Map.of("lan", "02:08"), Optional.of("new"), Optional.of("7"), Set.of());
    ObjectNode changed = DefinitionCopy.of(kind(vm), vm, other);
    ObjectNode before = changed.deepCopy();
    DefinitionCopy.keepIdentity(changed, copy);
    assertThat(changed).as("what is known of the guest goes first").isEqualTo(before);
  }

  @Test
  void a_copy_uses_the_disks_that_have_the_data_while_kubevirt_migrates_them() throws IOException {
    ObjectNode vm = (ObjectNode) YAML.readTree(MIGRATING);
    ResourceKind kind = ResourceKind.VIRTUAL_MACHINE;
    String claim = "/spec/template/spec/volumes/0/persistentVolumeClaim/claimName";
    assertThat(DefinitionCopy.of(kind, vm, Adaptation.NONE).at(claim).asText()).isEqualTo("old");
    String during = DefinitionCopy.digest(kind, vm);

    ObjectNode brokenOff = vm.deepCopy();
    brokenOff
        .withArray("/status/conditions")
        .addObject()
        .put("type", "ManualRecoveryRequired")
        .put("status", "True");
    assertThat(DefinitionCopy.of(kind, brokenOff, Adaptation.NONE).at(claim).asText())
        .isEqualTo("old");
    assertThat(DefinitionCopy.asItIs(kind, brokenOff).at(claim).asText())
        .as("a VM that was broken off is to be changed")
        .isEqualTo("new");
    assertThat(DefinitionCopy.formerDigests(kind, brokenOff))
        .as("nobody else has changed it")
        .contains(during);

    ObjectNode done = vm.deepCopy();
    done.withObject("/status").putArray("conditions");
    assertThat(DefinitionCopy.of(kind, done, Adaptation.NONE).at(claim).asText()).isEqualTo("new");
    assertThat(DefinitionCopy.digest(kind, done)).isNotEqualTo(during);
  }

  private static final String MIGRATING =
      """
      metadata: {name: web, namespace: production}
      spec:
        runStrategy: Always
        updateVolumesStrategy: Migration
        template:
          spec:
            domain: {}
            volumes: [{name: root, dataVolume: {name: new}}]
      status:
        conditions: [{type: VolumesChange, status: "True"}]
        volumeUpdateState:
          volumeMigrationState:
            migratedVolumes:
            - volumeName: root
              sourcePVCInfo: {claimName: old}
              destinationPVCInfo: {claimName: new}
      """;

  @Test
  void formatting_differences_between_kubevirt_versions_are_ignored() throws IOException {
    ResourceKind kind = ResourceKind.VIRTUAL_MACHINE;
    JsonNode older =
        YAML.readTree(
            """
            metadata: {name: web, namespace: production}
            spec:
              runStrategy: Always
              template: {metadata: {creationTimestamp: null}, spec: {domain: {}}}
            """);
    JsonNode newer =
        YAML.readTree(
            """
            metadata: {name: web, namespace: production}
            spec:
              runStrategy: Always
              template:
                metadata: {annotations: {kubevirt.io/pci-topology-version: v3}}
                spec: {domain: {}}
            """);
    assertThat(DefinitionCopy.digest(kind, newer)).isEqualTo(DefinitionCopy.digest(kind, older));
    ObjectNode other = newer.deepCopy();
    other
        .withObject("/spec/template/metadata/annotations")
        .put("kubevirt.io/pci-topology-version", "v2");
    assertThat(DefinitionCopy.digest(kind, other))
        .as("its devices have other addresses")
        .isNotEqualTo(DefinitionCopy.digest(kind, older));
  }

  @Test
  void a_new_copy_has_the_identity_that_kubevirt_gives_the_guest_at_the_source()
      throws IOException {
    ObjectNode copy = (ObjectNode) YAML.readTree("{metadata: {name: testvm}, spec: {}}");
    GuestIdentity.complete(copy);
    String uuid = "/spec/template/spec/domain/firmware/uuid";
    assertThat(copy.at(uuid).asText())
        .as("KubeVirt's CalculateLegacyUUID")
        .isEqualTo("5a9fc181-957e-5c32-9e5a-2de5e9673531");
    ObjectNode made = copy.deepCopy();
    assertThat(GuestIdentity.withoutRandomSerial(copy, made)).isEmpty();
    made.withObject("/spec/template/spec/domain/firmware").put("serial", "random");
    assertThat(GuestIdentity.withoutRandomSerial(copy, made))
        .hasToString(
            "Optional[{\"spec\":{\"template\":{\"spec\":{\"domain\":{\"firmware\":"
                + "{\"serial\":null}}}}}}]");
    assertThat(GuestIdentity.withoutRandomSerial(made, made)).isEmpty();
  }

  @Test
  void a_cd_that_one_site_has_stays_in_the_drive_there() throws IOException {
    JsonNode vm =
        new YAMLMapper()
            .readTree(
                """
                metadata: {name: win, namespace: production}
                spec:
                  runStrategy: Always
                  template:
                    spec:
                      domain:
                        devices:
                          disks:
                          - {name: cd, cdrom: {bus: sata}}
                          - {name: root, disk: {bus: virtio}}
                      volumes:
                      - {name: cd, dataVolume: {name: installer}}
                      - {name: root, persistentVolumeClaim: {claimName: win}}
                      - {name: dump, memoryDump: {claimName: dump}}
                """);
    ResourceKind kind = ResourceKind.VIRTUAL_MACHINE;
    Adaptation local =
        new Adaptation(
            Map.of(), Map.of(), Optional.empty(), Optional.empty(), Set.of("installer", "dump"));
    ObjectNode copy = DefinitionCopy.of(kind, vm, local);
    assertThat(copy.at("/spec/template/spec/volumes"))
        .hasSize(1)
        .allMatch(volume -> volume.path("name").asText().equals("root"));
    assertThat(copy.at("/spec/template/spec/domain/devices/disks")).hasSize(1);
    ObjectNode home = DefinitionCopy.of(kind, copy, local);
    DefinitionCopy.keepDiscs(home, vm, local);
    assertThat(home.at("/spec"))
        .as("after the way back")
        .isEqualTo(DefinitionCopy.asItIs(kind, vm).at("/spec"));
  }

  @Test
  void marks_of_its_own_cluster_are_no_difference() throws IOException {
    JsonNode vm = golden("in-vm-running");
    ObjectNode wanted = DefinitionCopy.of(kind(vm), vm, Adaptation.NONE);
    ObjectNode found = wanted.deepCopy();
    found.withObject("/metadata/labels").put("site", "b");
    found.withObject("/metadata/annotations").put("backup", "never");
    assertThat(Difference.between(wanted, DefinitionCopy.comparedWith(wanted, kind(vm), found)))
        .isEmpty();
    found.withObject("/metadata/labels").put("app", "other");
    assertThat(Difference.between(wanted, DefinitionCopy.comparedWith(wanted, kind(vm), found)))
        .extracting(Difference::toString)
        .containsExactly("metadata.labels.app is other instead of shop");
  }

  private static ResourceKind kind(JsonNode object) {
    String kind = object.path("kind").asText();
    return Stream.concat(
            Stream.of(
                ResourceKind.VIRTUAL_MACHINE,
                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                ResourceKind.PERSISTENT_VOLUME),
            ResourceKind.CONFIGURATION.stream())
        .filter(k -> k.kind().equals(kind))
        .findAny()
        .orElseThrow();
  }

  private static JsonNode golden(String name) throws IOException {
    try (InputStream file =
        DefinitionCopyTest.class.getResourceAsStream("/copies/" + name + ".yaml")) {
      return YAML.readTree(Objects.requireNonNull(file, name));
    }
  }
}
