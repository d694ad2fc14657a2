package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests whose copies keep their interfaces and static addresses. */
@Tag("test-failover")
class TestNetworksE2E {

  private static final String NAMESPACE = "production";
  private static final String COPIES = "dr-test-isolated";
  private static final String DEFINITIONS = "network-attachment-definitions.k8s.cni.cncf.io";
  private static final String WEB = "group-1-vm-1";
  private static final String DB = "group-2-vm-1";

  private static final String NETWORK =
      """
      apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {name: NAME, namespace: production}
      spec: {config: '{"name": "NAME", "type": "bridge", "bridge": "br-prod", "vlan": 100}'}
      """;

  private static final String TEST =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: TestFailover
      metadata: {name: kept, namespace: production}
      spec:
        protectionGroupRef: {name: web}
        cleanupPolicy: Automatic
        keepNetworks: true
        probeAddresses: [10.1.0.250/24]
        verification:
          probes:
            - {name: http, vm: group-1-vm-1, http: {port: 80}}
            - {name: ssh, vm: group-1-vm-1, tcp: {port: 22}}
      """;

  private static final String PLAN =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: RecoveryPlan
      metadata: {name: shop, namespace: dr-prod}
      spec:
        stages:
          - {name: data, groups: [{namespace: production, name: db}]}
          - {name: front, groups: [{namespace: production, name: web}]}
        verify:
          - {name: database, probe: {vm: production/group-2-vm-1, tcp: {port: 5432}}}
          - {name: shop, probe: {vm: production/group-1-vm-1, http: {port: 80}}}
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(2, 1);

  private final FailoverWorld in;
  private final KubernetesApiServer standby;
  private Set<String> production = Set.of();
  private long begun;

  TestNetworksE2E(FailoverWorld in) {
    this.in = in;
    this.standby = in.world.apiServer("cluster2");
  }

  /** Each VM has its own definition of the same VLAN. */
  @BeforeEach
  void two_groups_have_static_addresses() {
    protect("web", WEB, "front", 11);
    protect("db", DB, "back", 12);
    production = Set.copyOf(in.world.drbd().resources().names());
    begun = System.nanoTime();
  }

  private void protect(String group, String vm, String network, int host) {
    in.primary.apply(NETWORK.replace("NAME", network));
    String patch =
        """
        spec:
          template:
            metadata: {labels: {%s: 10.1.0.%d}}
            spec:
              domain: {devices: {interfaces: [{name: lan, bridge: {}, macAddress: "02:00:00:00:01:%2$d"}]}}
              networks: [{name: lan, multus: {networkName: %s}}]
        """
            .formatted(WorkloadPlayers.ADDRESS + "lan", host, network);
    in.primary.ok("patch", "vm", vm, "-n", NAMESPACE, "--type=merge", "-p", patch);
    in.primary.apply(group(CANONICAL, NAMESPACE, group, vm));
    healthy(in.primary, NAMESPACE, group);
    in.dr.ok("wait", "--for=create", "vm/" + vm, "-n", NAMESPACE, "--timeout=120s");
  }

  @AfterEach
  void nothing_is_left_and_no_copy_had_a_way_out() {
    standby.faults().evaluatedBy((_, _, _) -> null);
    in.dr.ok("delete", "tfo", "--all", "-n", NAMESPACE, "--timeout=120s");
    assertThat(in.dr.ok("get", "namespaces")).doesNotContain(COPIES);
    assertThat(standby.objects(DEFINITIONS)).noneMatch(one -> one.contains(COPIES));
    assertThat(in.world.linstor().leftovers()).isEmpty();
    assertThat(CopyIsolation.on(standby, begun, production).harm()).isEmpty();
  }

  @Test
  void the_probes_of_a_plan_reach_the_copies_at_their_own_addresses() {
    in.quorum.apply(PLAN);
    PgctlPrompt pgctl = new PgctlPrompt(in.world);

    Kubectl.Answer result =
        pgctl.type("plan test shop --name drill --keep-networks --probe-address 10.1.0.250/24");

    assertThat(result.code()).as(result.text()).isZero();
    assertThat(created("jobs.batch", "/spec/template/spec/hostAliases/0/ip"))
        .contains("10.1.0.11", "10.1.0.12");
    String guest = "/spec/template/spec";
    assertThat(
            created(
                "virtualmachines.kubevirt.io", guest + "/domain/devices/interfaces/0/macAddress"))
        .containsExactly("02:00:00:00:01:12", "02:00:00:00:01:11");
    assertThat(
            Set.copyOf(
                created("virtualmachines.kubevirt.io", guest + "/networks/0/multus/networkName")))
        .as("both definitions are of one VLAN")
        .hasSize(1);
    assertThat(pgctl.type("plan report drill -o html").text())
        .contains("Networks that were kept", "production/front", "production/back")
        .doesNotContain("gateway, which");
  }

  /** Both are due once, within the next minute. */
  @Test
  void the_schedules_of_a_group_and_a_plan_keep_the_networks() {
    ZonedDateTime due = ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(70);
    String schedule =
        "spec: {testSchedule: {cron: '%d %d * * *', keepNetworks: true, probeAddresses: [10.1.0.250/24]%%s}}"
            .formatted(due.getMinute(), due.getHour());
    String probe =
        ", verification: {probes: [{name: ssh, vm: %s, tcp: {port: 22}}]}".formatted(WEB);
    in.quorum.apply(PLAN);
    in.quorum.ok(
        "patch",
        "recoveryplan",
        "shop",
        "-n",
        "dr-prod",
        "--type=merge",
        "-p",
        schedule.formatted(""));
    in.primary.ok(
        "patch", "pg", "web", "-n", NAMESPACE, "--type=merge", "-p", schedule.formatted(probe));

    String run = "{.items[?(@.spec.reason=='scheduled test')].status.result}";
    String test = "{.items[?(@.spec.probeAddresses)].status['removedAt','message']}";
    await()
        .atMost(TIMEOUT.multipliedBy(2))
        .until(() ->
            !onQuorum("recoveryruns", run).isBlank() && onQuorum("tfo", test).startsWith("2"));

    assertThat(onQuorum("recoveryruns", run)).isEqualTo("Verified");
    assertThat(onQuorum("tfo", test)).contains("1 of 1 probes passed", "kept networks");
    assertThat(created("jobs.batch", "/spec/template/spec/hostAliases/0/ip"))
        .contains("10.1.0.11", "10.1.0.12");
  }

  private String onQuorum(String kind, String path) {
    return in.quorum.ok("get", kind, "-n", "dr-prod", "-o", "jsonpath=" + path);
  }

  @Test
  void nothing_starts_without_multus() {
    in.dr.ok("annotate", "namespace", "kube-system", WorkloadPlayers.WITHOUT_MULTUS + "=true");
    Kubectl.Answer result;
    try {
      result = new PgctlPrompt(in.world).type("test web -n production --keep-networks");
    } finally {
      in.dr.ok("annotate", "namespace", "kube-system", WorkloadPlayers.WITHOUT_MULTUS + "-");
    }

    assertThat(result.code()).as(result.text()).isEqualTo(1);
    assertThat(result.text())
        .containsOnlyOnce(
            "keepNetworks needs Multus, which is not running on cluster2. Install Multus there");
    assertThat(CopyIsolation.on(standby, begun, production).machines()).isZero();
  }

  /** Each request is carried out, but the instance that sent it never learns that. */
  @Test
  void a_control_plane_that_is_killed_at_each_step_leaves_no_network() {
    Queue<String> steps =
        new ConcurrentLinkedQueue<>(
            List.of(
                "create network-attachment-definitions",
                "create jobs",
                "create virtualmachines",
                "create jobs",
                "delete virtualmachines",
                "delete namespaces"));
    standby
        .faults()
        .evaluatedBy((_, verb, resource) -> {
          if ((verb + " " + resource).equals(steps.peek())) {
            steps.remove();
            ProcessHandle.of(in.world.controlPlane().pid())
                .ifPresent(ProcessHandle::destroyForcibly);
          }
          return null;
        });

    in.dr.apply(TEST);

    for (int left = steps.size() - 1; left >= 0; left--) {
      int atMost = left;
      await().atMost(TIMEOUT).until(() -> steps.size() <= atMost);
    }
    await().atMost(TIMEOUT).until(() -> !status("{.status.removedAt}").isBlank());
    assertThat(status("{.status.result} {.status.message}"))
        .startsWith("Succeeded 1 of 1 VMs passed on cluster2; 2 of 2 probes passed")
        .endsWith("kept networks: production/front");
    assertThat(created(DEFINITIONS, "/metadata/name")).hasSize(2);
  }

  private String status(String path) {
    return in.dr.field("tfo", "kept", NAMESPACE, path);
  }

  /** A field of each object of a kind that this test has created in the test namespace. */
  private List<String> created(String resource, String field) {
    return standby.history().stream()
        .filter(write -> write.nanoTime() > begun && write.verb().equals("create"))
        .filter(write -> write.resource().equals(resource) && write.namespace().equals(COPIES))
        .map(HistoryEntry::object)
        .map(object -> object.at(field).asText())
        .toList();
  }
}
