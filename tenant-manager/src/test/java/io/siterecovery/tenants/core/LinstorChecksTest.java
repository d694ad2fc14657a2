package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.LinstorChecks.OnQuorum;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and LinstorSatellites are written as Piraeus writes them. */
class LinstorChecksTest {

  private static final String ONLINE = "{type: Available, status: 'True'}";
  private static final String OFFLINE = "{type: Available, status: 'False'}";
  private static final String HOST_NETWORK =
      "{\"spec\":{\"template\":{\"spec\":{\"hostNetwork\":true}}}}";
  private static final String SPREAD = "replicasOnDifferent: Aux/site";

  private final Site primary = new Site().node("a1", "primary").node("a2", "primary");
  private final Site dr = new Site().node("b1", "dr").node("b2", "dr");
  private OnQuorum quorum = OnQuorum.NOTHING;

  @Test
  void a_correct_setup_passes() {
    primary.storageClass(SPREAD);
    quorum = quorum(ONLINE, HOST_NETWORK);
    assertThat(findings(false))
        .allMatch(finding -> finding.outcome() == Outcome.OK)
        .extracting(Finding::check)
        .containsExactly(Check.NODES, Check.SATELLITES, Check.PLACEMENT, Check.TIEBREAKER);
  }

  @Test
  void a_pool_that_piraeus_could_not_create_fails_with_its_cause() {
    report(
        primary.satellites.getLast(),
        ONLINE + ", {type: Configured, status: 'False', message: 'Error: Volume group not found'}");
    assertThat(finding(Check.POOLS, Outcome.FAILED))
        .contains("storage pools on a2 (Error: Volume group not found)");
    assertThat(OnboardingPreflight.passed(findings(true))).isTrue();
  }

  @Test
  void a_pool_that_linstor_lacks_or_cannot_use_fails() {
    primary.pool("a1", "vms", "{ret_code: -4611686018427386914, message: No thin pool}");
    primary.pool("a2", "DfltDisklessStorPool", "");
    assertThat(finding(Check.POOLS, Outcome.FAILED))
        .contains("pool vms on a1 (No thin pool)", "LINSTOR has no storage pool vms on a2");
  }

  @Test
  void a_class_needs_its_pool_on_some_node_of_the_site() {
    primary.pool("a1", "VMS", "{ret_code: -9223372036854774806, message: Only a warning}");
    primary.pool("a2", "vms", "");
    primary.storageClass("linstor.csi.linbit.com/storagePool: fast");
    assertThat(finding(Check.POOLS, Outcome.FAILED)).contains("class0 needs the storage pool fast");
    primary.storageClass("storagePool: fast vms");
    assertThat(finding(Check.POOLS, Outcome.WARNING)).doesNotContain("class1");
  }

  @Test
  void a_key_that_no_node_has_fails_and_names_the_right_one() {
    primary.storageClass("linstor.csi.linbit.com/replicasOnDifferent: site");
    assertThat(finding(Check.PLACEMENT, Outcome.FAILED))
        .isEqualTo(
            "storage class class0 spreads replicas by site (with Piraeus, the property Aux/topology/site), which no node has, so all replicas of a volume can be placed at one site: recreate the class with replicasOnDifferent: Aux/site");
  }

  @Test
  void node_labels_reveal_a_missing_key_without_access_to_satellites() {
    primary.satellites.clear();
    primary.storageClass("replicasOnDifferent: site");
    assertThat(finding(Check.PLACEMENT, Outcome.FAILED))
        .contains("which no node has", "as in deploy/linstor");
    primary.nodes.forEach(node -> node.withObject("/metadata/labels").put("site", "a"));
    finding(Check.PLACEMENT, Outcome.OK);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REPLICASONDIFFERENT: Aux/site                              | OK      | by Aux/site
          replicasOnDifferent: rack Aux/site                         | OK      | by Aux/site
          xReplicasOnDifferent: 'Aux/site: 2', placementCount: '4'   | OK      | by Aux/site
          xReplicasOnDifferent: 'Aux/site: 2'                        | WARNING | allows 2 at this site
          replicasOnDifferent: kubernetes.io/hostname                | WARNING | allows 2 at this site
          replicasOnDifferent: topology.kubernetes.io/zone           | FAILED  | which no node has
          replicasOnDifferent: Aux/topology/site                     | FAILED  | which no node has
          replicasOnDifferent: Aux/room                              | WARNING | no LinstorSatelliteConfiguration sets
          replicasOnDifferent: site, placementCount: '3'             | WARNING | which no node has
          """)
  void a_class_must_not_fit_into_one_site(String parameters, Outcome outcome, String message) {
    primary.storageClass(parameters);
    assertThat(finding(Check.PLACEMENT, outcome)).contains(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "storagePool: vms",
        "replicasOnDifferent: site, placementCount: '1'",
        "replicasOnDifferent: site, placementCount: '99999999999'",
        "replicasOnDifferent: site, nodeList: a1 b1",
        "replicasOnDifferent: site=a",
        "replicasOnDifferent: \"\\e[2J\"",
        "xReplicasOnDifferent: '{'",
        "xReplicasOnDifferent: '[site]'"
      })
  void a_class_that_asks_for_no_spreading_is_not_checked(String parameters) {
    primary.storageClass(parameters);
    assertThat(findings(false)).extracting(Finding::check).doesNotContain(Check.PLACEMENT);
  }

  @Test
  void a_wrong_class_next_to_a_correct_one_is_a_warning() {
    primary.storageClass(SPREAD).storageClass("replicasOnDifferent: rack");
    assertThat(finding(Check.PLACEMENT, Outcome.WARNING))
        .contains("class1")
        .doesNotContain("class0");
  }

  @Test
  void only_nodes_with_storage_need_the_key() {
    primary.storageClass(SPREAD).node("a3", "primary");
    ObjectNode spec = primary.satellites.getLast().withObject("/spec");
    spec.putArray("properties");
    assertThat(finding(Check.PLACEMENT, Outcome.WARNING))
        .contains("some nodes lack (a3)", "set it on every node");
    spec.putArray("storagePools");
    finding(Check.PLACEMENT, Outcome.OK);
  }

  @Test
  void a_zone_label_separates_sites_only_if_each_site_is_one_zone() {
    String zone = "topology.kubernetes.io/zone";
    primary.storageClass("replicasOnDifferent: " + zone);
    primary.nodes.forEach(node -> node.withObject("/metadata/labels").put(zone, "a"));
    finding(Check.PLACEMENT, Outcome.OK);
    primary.nodes.getLast().withObject("/metadata/labels").put(zone, "b");
    assertThat(finding(Check.PLACEMENT, Outcome.WARNING)).contains("allows 2 at this site");
  }

  @Test
  void a_label_that_piraeus_does_not_copy_is_not_a_property() {
    primary.storageClass("replicasOnDifferent: room");
    primary.nodes.forEach(node -> node.withObject("/metadata/labels").put("room", "a"));
    assertThat(finding(Check.PLACEMENT, Outcome.WARNING))
        .contains("no LinstorSatelliteConfiguration sets");
  }

  @Test
  void properties_that_are_expanded_from_labels_are_unknown() {
    primary.storageClass("replicasOnDifferent: room");
    primary
        .satellites
        .getFirst()
        .withArray("/spec/properties")
        .add(yaml("{name: Aux/topology/, expandFrom: {nameTemplate: $1}}"));
    assertThat(finding(Check.PLACEMENT, Outcome.UNKNOWN)).contains("linstor node list-properties");
  }

  @Test
  void without_piraeus_the_api_shows_properties_and_connections() {
    primary.storageClass(SPREAD).satellites.clear();
    assertThat(finding(Check.PLACEMENT, Outcome.UNKNOWN)).contains("spec.linstor");

    primary.registered("A1", "{Aux/site: primary}", "ONLINE");
    primary.registered("a2", "{Aux/site: primary}", "OFFLINE");
    finding(Check.PLACEMENT, Outcome.OK);
    assertThat(finding(Check.SATELLITES, Outcome.WARNING)).contains("satellites on a2,");
  }

  @Test
  void the_api_overrules_what_piraeus_declares() {
    primary.registered("a1", "{Aux/room: a}", "ONLINE");
    primary.registered("a2", "{Aux/room: a}", "ONLINE");
    primary.storageClass("replicasOnDifferent: Aux/room");
    finding(Check.PLACEMENT, Outcome.OK);

    primary.classes.clear();
    primary.storageClass(SPREAD);
    assertThat(finding(Check.PLACEMENT, Outcome.FAILED)).contains("which no node has");
  }

  @ParameterizedTest
  @CsvSource({"storage, OK", "DRBD STORAGE, WARNING"})
  void only_a_class_with_drbd_needs_remote_access(String layers, Outcome outcome) {
    primary.storageClass("allowRemoteVolumeAccess: 'false', layerList: " + layers);
    assertThat(LinstorChecks.components(primary.observed()).outcome()).isEqualTo(outcome);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "two-sites/storage-class.yaml",
        "two-sites/storage-class-async.yaml",
        "tie-breaker/storage-class.yaml",
        "tie-breaker/storage-class-async.yaml"
      })
  void the_shipped_classes_set_the_options_for_a_wan_and_those_that_protect_data(String file)
      throws IOException {
    LinstorClass shipped =
        LinstorClass.of(new YAMLMapper().readTree(Path.of("../deploy/linstor", file).toFile()))
            .orElseThrow();
    assertThat(shipped.unsetOptions()).isEmpty();
    assertThat(shipped.risks()).isEmpty();
  }

  @Test
  void a_replicated_class_with_the_defaults_of_a_lan_is_a_warning() {
    primary.storageClass("property.linstor.csi.linbit.com/DrbdOptions/Net/ping-timeout: '30'");
    Finding finding = LinstorChecks.components(primary.observed());
    assertThat(finding.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(finding.message())
        .contains("class0 does not set DrbdOptions/PeerDevice/c-min-rate. ")
        .contains(
            "set-property BalanceResourcesEnabled false",
            "set-property DrbdOptions/ForceInitialSync true");
  }

  @Test
  void one_value_at_both_sites_is_a_warning() {
    primary.storageClass(SPREAD);
    dr.node("b3", "primary");
    assertThat(finding(Check.PLACEMENT, Outcome.WARNING))
        .contains("same value at both sites", "its own value");
  }

  @Test
  void a_node_name_at_both_sites_fails() {
    dr.node("a2", "dr");
    assertThat(finding(Check.NODES, Outcome.FAILED))
        .contains("nodes named a2.", "under other names");
  }

  @Test
  void nodes_without_linstor_may_share_a_name() {
    primary.nodes.add(yaml("{metadata: {name: master-0}}"));
    dr.nodes.add(yaml("{metadata: {name: master-0}}"));
    finding(Check.NODES, Outcome.OK);
  }

  @Test
  void a_site_without_visible_linstor_nodes_is_not_checked() {
    primary.storageClass("replicasOnDifferent: site").nodes.clear();
    assertThat(findings(false)).isEmpty();
  }

  @Test
  void long_lists_are_cut() {
    IntStream.range(0, 500).forEach(i -> primary.node("n" + i, "primary"));
    IntStream.range(0, 500).forEach(i -> dr.node("n" + i, "dr"));
    assertThat(finding(Check.NODES, Outcome.FAILED)).contains("n4 and 495 more.");
  }

  @Test
  void offline_satellites_fail_only_if_none_is_online() {
    report(primary.satellites.getFirst(), OFFLINE);
    assertThat(finding(Check.SATELLITES, Outcome.WARNING))
        .contains("satellites on a1,", "port 3366")
        .doesNotContain("a2");
    report(primary.satellites.getLast(), OFFLINE);
    assertThat(finding(Check.SATELLITES, Outcome.FAILED)).contains("a1, a2");
  }

  @Test
  void an_unreachable_controller_is_named_as_the_cause() {
    primary.satellites.forEach(
        one -> report(one, OFFLINE + ", {type: Configured, message: Controller unreachable}"));
    assertThat(finding(Check.SATELLITES, Outcome.FAILED))
        .contains("spec.externalController.url")
        .doesNotContain("3366");
  }

  @Test
  void satellites_without_a_status_are_unknown() {
    primary.satellites.forEach(one -> one.remove("status"));
    assertThat(finding(Check.SATELLITES, Outcome.UNKNOWN)).contains("operator is running");
  }

  @Test
  void tie_breakers_that_cannot_connect_are_a_warning_without_their_names() {
    primary.storageClass(SPREAD);
    quorum = quorum(ONLINE, "spec: {hostNetwork: false}");
    assertThat(finding(Check.TIEBREAKER, Outcome.WARNING))
        .contains("pod network", "VMs freeze", "hostNetwork: true")
        .doesNotContain("q1");
    quorum = quorum(OFFLINE, "- op: add\n  path: /spec/template/spec/hostNetwork\n  value: true");
    assertThat(finding(Check.TIEBREAKER, Outcome.WARNING)).contains("not online", "VMs freeze");
  }

  @Test
  void a_class_without_quorum_needs_no_tie_breaker() {
    primary.storageClass(
        SPREAD + ", property.linstor.csi.linbit.com/DrbdOptions/Resource/quorum: 'off'");
    quorum = quorum(OFFLINE, "");
    assertThat(findings(false)).extracting(Finding::check).doesNotContain(Check.TIEBREAKER);
  }

  @Test
  void an_affinity_controller_on_any_cluster_is_a_warning() {
    quorum = new OnQuorum(List.of(), true);
    assertThat(finding(Check.AFFINITY, Outcome.WARNING))
        .contains("runs on the quorum cluster.", "affinityController.enabled: false");
    quorum = OnQuorum.NOTHING;
    primary.affinityControllers.add("piraeus/affinity");
    assertThat(finding(Check.AFFINITY, Outcome.WARNING))
        .contains("runs at this site (piraeus/affinity).");
  }

  @Test
  void an_active_deployment_gets_the_same_messages_as_warnings() {
    primary.storageClass("replicasOnDifferent: site");
    primary.satellites.forEach(one -> report(one, OFFLINE));
    dr.node("a1", "dr");
    assertThat(findings(false)).hasSize(3).allMatch(one -> one.outcome() == Outcome.FAILED);
    assertThat(findings(true))
        .allMatch(one -> one.outcome() == Outcome.WARNING)
        .extracting(Finding::message)
        .isEqualTo(findings(false).stream().map(Finding::message).toList());
  }

  private List<Finding> findings(boolean active) {
    return LinstorChecks.evaluate(primary.observed(), dr.observed(), quorum, active);
  }

  /** Returns the message of a finding that must have this outcome. */
  private String finding(Check check, Outcome outcome) {
    Finding found =
        findings(false).stream().filter(one -> one.check() == check).findAny().orElseThrow();
    assertThat(found.outcome()).as(found.message()).isEqualTo(outcome);
    return found.message();
  }

  private static OnQuorum quorum(String conditions, String patch) {
    ObjectNode satellite = yaml("{metadata: {name: q1}}");
    satellite.withArray("/spec/patches").addObject().put("patch", patch);
    report(satellite, conditions);
    return new OnQuorum(List.of(LinstorSatellite.of(satellite)), false);
  }

  private static void report(ObjectNode satellite, String conditions) {
    satellite.set("status", yaml("{conditions: [" + conditions + "]}"));
  }

  private static ObjectNode yaml(String text) {
    try {
      return (ObjectNode) new YAMLMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static final class Site {
    final List<ObjectNode> nodes = new ArrayList<>();
    final List<ObjectNode> satellites = new ArrayList<>();
    final List<JsonNode> classes = new ArrayList<>();
    final List<String> affinityControllers = new ArrayList<>();
    final List<JsonNode> registered = new ArrayList<>();

    final List<JsonNode> pools = new ArrayList<>();

    void pool(String node, String name, String reports) {
      registered(node, "{}", "ONLINE");
      pools.add(
          yaml(
              "{node_name: %s, storage_pool_name: %s, reports: [%s]}"
                  .formatted(node, name, reports)));
    }

    void registered(String name, String props, String status) {
      registered.add(
          yaml("{name: %s, props: %s, connection_status: %s}".formatted(name, props, status)));
    }

    Site node(String name, String site) {
      nodes.add(
          yaml(
              "{metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s, linbit.com/hostname: %1$s}}}"
                  .formatted(name)));
      satellites.add(
          yaml(
              """
              metadata: {name: %s}
              spec:
                storagePools: [{name: vms}]
                properties:
                  - name: Aux/topology/kubernetes.io/hostname
                    valueFrom: {nodeFieldRef: "metadata.labels['kubernetes.io/hostname']"}
                  - name: Aux/topology/topology.kubernetes.io/zone
                    optional: true
                    valueFrom: {nodeFieldRef: "metadata.labels['topology.kubernetes.io/zone']"}
                  - {name: Aux/site, value: %s}
              status: {conditions: [%s]}
              """
                  .formatted(name, site, ONLINE)));
      return this;
    }

    Site storageClass(String parameters) {
      classes.add(
          yaml(
              "{metadata: {name: class%d}, provisioner: linstor.csi.linbit.com, parameters: {placementCount: '2', %s}}"
                  .formatted(classes.size(), parameters)));
      return this;
    }

    Linstor observed() {
      return new Linstor(
              List.of(),
              affinityControllers,
              List.of(),
              List.of(),
              classes.stream().map(LinstorClass::of).flatMap(Optional::stream).toList(),
              LinstorNode.of(List.copyOf(nodes), List.copyOf(satellites)),
              false,
              Optional.empty())
          .with(registered, pools);
    }
  }
}
