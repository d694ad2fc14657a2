package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.NetworkSetup.condition;
import static io.siterecovery.tests.failover.NetworkSetup.definition;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.NetworkSetup.grant;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client follows the shipped example through a real DNS server. Each test goes on from the last.
 */
@Stepwise
@Tag("networks")
class ReachabilityE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "storefront";
  private static final String NAME = "shop." + KnotDns.ZONE;
  private static final String ALIAS = "www." + KnotDns.ZONE;
  private static final String PRIMARY = "127.0.0.11";
  private static final String DR = "127.0.0.12";
  private static final List<String> ORIGINALS =
      List.of("service/storefront", "networkpolicy/only-http");

  private final List<AutoCloseable> started = new ArrayList<>();
  private final KnotDns dns;
  private final FailoverWorld in;
  private final ExternalDns externalDns;
  private final PgctlPrompt pgctl;
  private final int port;
  private List<JsonNode> originals = List.of();

  ReachabilityE2E() throws IOException {
    // The path of Knot's control socket must be short.
    dns = hold(new KnotDns(Files.createTempDirectory("knot-")));
    in = hold(new FailoverWorld(EmbeddedWorld::withQuorumAtDr));
    externalDns = hold(ExternalDns.of(in, dns));
    pgctl = new PgctlPrompt(in.world);
    port = balance("cluster1", in.primary, PRIMARY, 0);
    balance("cluster2", in.dr, DR, port);
  }

  private <T extends AutoCloseable> T hold(T resource) {
    started.add(resource);
    return resource;
  }

  @AfterAll
  void stop() {
    Assertions.assertAll(started.reversed().stream().map(resource -> resource::close));
  }

  @AfterEach
  void nothing_ran_at_both_sites() {
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  @Test
  @Order(1)
  void the_example_selects_its_vms_and_publishes_only_a_granted_name() {
    grant(in.primary, "network");
    grant(in.dr, "network");
    grant(in.quorum, "dns");
    in.quorum.apply(ExternalDns.CRD);
    dns.replace(NAME, "A", 300, List.of(PRIMARY));
    in.primary.ok("label", "vm", "web-vm-1", "web-vm-2", "-n", NAMESPACE, "app=storefront");
    in.primary.ok("apply", "-f", "../sandbox/src/main/resources/example/storefront.yaml");

    reachable(in.primary, "DnsNotPublished", NAME + " is not in the deployment's DNS domains");
    assertThat(in.quorum.ok("get", "dnsendpoints", "-A", "-o", "name")).isEmpty();

    in.quorum.ok(
        "annotate",
        "namespace",
        "dr-prod",
        ApiGroups.DNS_SUFFIXES + "=" + KnotDns.ZONE,
        ApiGroups.DNS_TXT_PREFIX + "=" + ExternalDns.PREFIX,
        ApiGroups.DNS_RESOLVER + "=" + dns.address());
    handOverTheExistingRecord();
    addTheApexAndAnAlias();
    reachable(in.primary, "Reachable: cluster1", "Services have endpoints", NAME, ALIAS);
    condition(in.primary, NAMESPACE, GROUP, "Synced", "Copied");
    healthy(in.primary, NAMESPACE, GROUP);

    assertThat(visit()).isEqualTo("cluster1");
    assertThat(members(in.primary)).isEqualTo("web-vm-1 web-vm-2");
    assertThat(in.dr.field("service", GROUP, NAMESPACE, "{.metadata.annotations}"))
        .contains("\"external-dns.kubernetes.io/controller\":\"site-recovery\"");
    originals = originals();
  }

  @Test
  @Order(2)
  void a_plan_waits_until_the_name_has_switched() {
    PlanRuns runs = new PlanRuns(in.quorum);
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    runs.bind("operator", "alice");
    in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryPlan
        metadata: {name: shop, namespace: dr-prod}
        spec:
          stages: [{name: web, groups: [{namespace: production, name: storefront}]}]
        """);
    runs.waitFor("recoveryplan/shop", "{.status.conditions[0].type}", "");
    externalDns.pause(true);

    runs.start("away", "plan: shop, targetCluster: dr");

    eventually(
        () -> runs.field("away", "{.status.steps[*].state} {.status.steps[*].message}"),
        "Succeeded Running",
        "resolves to %s instead of %s".formatted(PRIMARY, DR));
    assertThat(visit()).isEqualTo("no endpoints");

    externalDns.pause(false);

    assertThat(runs.end("away")).startsWith("Completed");
    assertThat(dns.resolve(KnotDns.ZONE)).isEqualTo(DR);
    assertThat(dns.resolve(ALIAS, "CNAME")).isEqualTo("two.example.net.");
    assertThat(visit()).isEqualTo("cluster2");
    assertThat(runs.field("away", "{.status.steps[1].name} {.status.steps[1].state}"))
        .isEqualTo("Reachable Succeeded");
  }

  @Test
  @Order(3)
  void a_failback_returns_the_name_and_only_the_users_edits() {
    for (int target : List.of(8080, 80)) {
      in.dr.ok(
          "patch",
          "service",
          GROUP,
          "-n",
          NAMESPACE,
          "--type=merge",
          "-p",
          "{\"spec\":{\"ports\":[{\"port\":%d}]}}".formatted(target));
      eventually(
          () -> in.primary.field("service", GROUP, NAMESPACE, "<{.spec.ports[0].port}>"),
          "<" + target + ">");
    }

    failBack("home");
  }

  @Test
  @Order(4)
  void an_emergency_needs_nothing_from_the_lost_site_which_never_gets_the_name_back() {
    in.world.powerOff("cluster1");
    eventually(() -> in.quorum.field("protectionzone", "prod", "dr-prod", "{.status}"), "SiteDown");

    in.dr.apply(emergency(NAMESPACE, "rescue", GROUP, false));
    completes(in.dr, NAMESPACE, "rescue");
    reachable(in.dr, "Reachable: cluster2");
    assertThat(visit()).isEqualTo("cluster2");
    String version = endpointVersion();

    in.world.powerOn("cluster1");
    eventually(
        () -> in.primary.field("pg", GROUP, NAMESPACE, "{.status.activeCluster}"), "cluster2");
    condition(in.dr, NAMESPACE, GROUP, "Synced", "Copied");
    healthy(in.dr, NAMESPACE, GROUP);

    assertThat(endpointVersion()).as("nothing has written the DNSEndpoint").isEqualTo(version);
    assertThat(visit()).isEqualTo("cluster2");
    failBack("home-again");
  }

  @Test
  @Order(5)
  void labels_add_vms_and_never_remove_one() {
    in.primary.ok("label", "vm", "web-vm-2", "-n", NAMESPACE, "app-");
    in.primary.ok(
        "patch",
        "vm",
        "app-server-2",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{\"running\":null,\"runStrategy\":\"Halted\"}}");
    in.primary.ok("label", "vm", "app-server-1", "app-server-2", "-n", NAMESPACE, "app=storefront");
    in.primary.ok(
        "annotate",
        "vm",
        "database-primary",
        "-n",
        NAMESPACE,
        ApiGroups.UNPROTECTED_BECAUSE + "=replicates itself");

    eventually(
        () -> in.primary.field("pg", GROUP, NAMESPACE, "{.status.warnings} {.status.unprotected}"),
        "VM web-vm-2 does not match spec.selector",
        "it is not running");
    eventually(() -> members(in.dr), "web-vm-1 web-vm-2 app-server-1");
    assertThat(pgctl.type("list unprotected -n " + NAMESPACE).text())
        .containsPattern("app-server-2 +cluster1 +NoGroup +group storefront: it is not running")
        .containsPattern("database-primary +cluster1 +Exempt +replicates itself")
        .containsPattern("group-1-vm-1 +cluster1 +NoGroup +no group lists or selects it")
        .doesNotContain("web-vm", "app-server-1");
    eventually(
        () -> PublicOutputs.scrape(in.world.controlPlane(), "/metrics"),
        "site_recovery_unprotected_vms{reason=\"Exempt\",tenant=\"prod\"} 1.0");
    assertThat(pgctl.type("remove vm web-vm-1 --group storefront --yes -n " + NAMESPACE).text())
        .contains("Remove its label first");

    // As kubectl replace does with a manifest that has no list.
    in.primary.ok(
        "patch",
        "pg",
        GROUP,
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{\"virtualMachines\":null}}");
    eventually(() -> members(in.primary), "web-vm-1 web-vm-2 app-server-1");
  }

  private void handOverTheExistingRecord() {
    reachable(
        in.primary, "DnsNotSwitchable", "_owner-a." + NAME + " is missing", ExternalDns.OWNER);
    dns.replace("_owner-a." + NAME, "TXT", 30, List.of('"' + ExternalDns.OWNER + '"'));
    reachable(in.primary, "DnsNotSwitchable", "external-dns has not read");
    externalDns.pause(false);
  }

  private void addTheApexAndAnAlias() {

    in.primary.ok(
        "patch",
        "pg",
        GROUP,
        "-n",
        NAMESPACE,
        "--type=json",
        "-p",
        List.of(
                addName(KnotDns.ZONE, PRIMARY, DR),
                addName(ALIAS, "one.example.net", "two.example.net"))
            .toString());
  }

  private static String addName(String name, String primary, String dr) {
    return "{'op':'add','path':'/spec/dns/-','value':{'name':'%s','targets':{'primary':['%s'],'dr':['%s']}}}"
        .formatted(name, primary, dr)
        .replace('\'', '"');
  }

  private void failBack(String name) {
    condition(in.dr, NAMESPACE, GROUP, "ReadyForFailover", "Ready:");
    in.dr.apply(failover(CANONICAL, NAMESPACE, name, GROUP, "cluster1"));
    completes(in.dr, NAMESPACE, name);
    reachable(in.primary, "Reachable: cluster1");
    condition(in.primary, NAMESPACE, GROUP, "Synced", "Copied");
    healthy(in.primary, NAMESPACE, GROUP);

    assertThat(visit()).isEqualTo("cluster1");
    assertThat(originals()).isEqualTo(originals);
  }

  private List<JsonNode> originals() {
    return ORIGINALS.stream().map(object -> definition(in.primary, NAMESPACE, object)).toList();
  }

  private String endpointVersion() {
    return in.quorum.field(
        "dnsendpoint", NAMESPACE + "." + GROUP, "dr-prod", "{.metadata.resourceVersion}");
  }

  private static String members(Kubectl cluster) {
    return cluster.field("pg", GROUP, NAMESPACE, "{.spec.virtualMachines[*].name}");
  }

  private static void reachable(Kubectl cluster, String... texts) {
    condition(cluster, NAMESPACE, GROUP, "Reachable", texts);
  }

  /** Resolves the name and connects to the result. Returns the response. */
  private String visit() {
    InetAddress address = InetAddress.ofLiteral(dns.resolve(NAME));
    assertThat(address.isLoopbackAddress()).isTrue();
    try (Socket socket = new Socket(address, port)) {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a site's load balancer, and returns its port. It responds with the site's name while the
   * Service there has an endpoint.
   */
  private int balance(String site, Kubectl cluster, String address, int wanted) throws IOException {
    ServerSocket server = hold(new ServerSocket(wanted, 1, InetAddress.ofLiteral(address)));
    Thread.ofVirtual()
        .start(() -> {
          while (!server.isClosed()) {
            try (Socket client = server.accept()) {
              boolean served =
                  cluster
                      .field(
                          "endpointslice",
                          GROUP + "-vms",
                          NAMESPACE,
                          "{.endpoints[0].conditions.ready}")
                      .equals("true");
              client
                  .getOutputStream()
                  .write((served ? site : "no endpoints").getBytes(StandardCharsets.UTF_8));
            } catch (IOException closed) {
              return;
            }
          }
        });
    return server.getLocalPort();
  }
}
