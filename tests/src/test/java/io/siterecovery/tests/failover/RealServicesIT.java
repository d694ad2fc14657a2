package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.NetworkSetup.condition;
import static io.siterecovery.tests.failover.NetworkSetup.definition;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.tests.clusters.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Copies of Services, routes and policies on Kubernetes' own API servers, which allocate, default
 * and validate what the embedded one does not. The control plane has only the shipped roles at the
 * sites. Each test goes on from the last.
 */
@Stepwise
@Tag("networks")
class RealServicesIT {

  private static final String NAMESPACE = "tenant-1";
  private static final String GROUP = "web";
  private static final List<String> COPIED =
      List.of(
          "service/plain",
          "service/headless",
          "service/node-port",
          "service/balanced",
          "networkpolicy/default-deny",
          "networkpolicy/web",
          "ingress/web",
          "secret/web-tls");

  private final List<RealCluster> clusters = new ArrayList<>();
  private final FailoverWorld in;
  private List<JsonNode> originals = List.of();

  RealServicesIT() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-");
    try {
      for (String role : List.of("primary", "dr", "quorum")) {
        clusters.add(RealCluster.start(role, folder.resolve(role)));
        Files.writeString(
            folder.resolve(role + ".kubeconfig"), clusters.getLast().administrator("admin"));
      }
      in =
          new FailoverWorld((state, home, _, boot) ->
              EmbeddedWorld.withTenants(state, home, Optional.of(folder), 1, List.of(1), boot));
    } catch (RuntimeException | IOException e) {
      clusters.forEach(RealCluster::close);
      throw e;
    }
  }

  @AfterAll
  void stop() {
    try {
      in.world.close();
    } finally {
      clusters.forEach(RealCluster::close);
    }
  }

  @Test
  @Order(1)
  void missing_permissions_are_reported_and_refuse_a_planned_failover() {
    for (Kubectl site : List.of(in.primary, in.dr)) {
      bind(site, "workload");
      site.ok("delete", "clusterrolebinding", "site-recovery-" + NAMESPACE);
    }
    in.dr.ok("delete", "namespace", NAMESPACE);
    in.dr.ok("create", "service", "nodeport", "squatter", "--tcp=80", "--node-port=30080");
    in.quorum.ok(
        "annotate",
        "namespace",
        "dr-" + NAMESPACE,
        ApiGroups.DNS_SUFFIXES + "=apps.example.com",
        ApiGroups.CREATE_NAMESPACES + "=true",
        ApiGroups.NAMESPACE_LABELS + "=team");
    in.primary.ok("label", "namespace", NAMESPACE, "team=shop", "billing=42");
    in.primary.ok("apply", "-f", "src/test/resources/network/http-route-crd.yaml");
    in.primary.ok(
        "wait", "--for=condition=Established", "crd/httproutes.gateway.networking.k8s.io");
    in.primary.ok("apply", "-n", NAMESPACE, "-f", "src/test/resources/network/services.yaml");
    originals = definitions();

    synced("NotCopied", "may not watch", "Apply rbac-network.yaml");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "early", GROUP, "cluster2"));
    assertThat(FailoverWorld.refusal(in.primary, NAMESPACE, "early")).contains("rbac-network.yaml");
  }

  @Test
  @Order(2)
  void a_taken_node_port_a_missing_crd_and_a_foreign_host_are_reported() {
    bind(in.primary, "network");
    bind(in.dr, "network");

    synced(
        "NotCopied",
        "Service node-port",
        "provided port is already allocated",
        "cluster2 does not serve",
        "Install its CRD",
        "bank.example.org is not in the deployment's DNS domains");

    assertThat(in.dr.field("namespace", NAMESPACE, NAMESPACE, "{.metadata.labels}"))
        .contains("\"team\":\"shop\"")
        .doesNotContain("billing");
    assertThat(in.dr.ok("get", "ingress,service,networkpolicy", "-n", NAMESPACE, "-o", "name"))
        .doesNotContain("foreign", "unrelated");
  }

  @Test
  @Order(3)
  void every_copy_is_accepted_and_drift_is_corrected() {
    in.dr.ok("delete", "service", "squatter");
    // A rejected copy is retried after a minute, or as soon as its source changes.
    in.primary.ok(
        "annotate", "service", "node-port", "-n", NAMESPACE, ApiGroups.PREFIX + "retry=1");
    in.dr.ok("apply", "-f", "src/test/resources/network/http-route-crd.yaml");
    in.primary.ok("delete", "ingress", "foreign", "-n", NAMESPACE);
    eventually(
        () -> in.dr.run("get", "httproute,service", "-n", NAMESPACE).text(),
        "web",
        "80:30080",
        "shop.apps");
    // No controller serves the routes and load balancers of these clusters.
    for (Kubectl site : List.of(in.primary, in.dr)) {
      for (String object : List.of("service/balanced", "ingress/web")) {
        status(site, object, "{'loadBalancer':{'ingress':[{'ip':'192.0.2.10'}]}}");
      }
      status(
          site,
          "httproute/web",
          "{'parents':[{'conditions':[{'type':'Accepted','status':'True'}]}]}");
    }
    synced("Copied");

    assertThat(in.dr.field("service", "headless", NAMESPACE, "{.spec.clusterIP}"))
        .isEqualTo("None");
    assertThat(in.dr.field("service", "plain", NAMESPACE, "{.spec.externalIPs}")).isEmpty();
    assertThat(in.dr.field("ingress", "web", NAMESPACE, "{.metadata.annotations}"))
        .doesNotContain("cert-manager");
    eventually(
        () -> in.dr.field("service", "balanced", NAMESPACE, "{.metadata.annotations}"),
        "\"metallb.io/loadBalancerIPs\":\"192.0.2.10\"");
    for (String policy : List.of("networkpolicy/default-deny", "networkpolicy/web")) {
      assertThat(definition(in.dr, NAMESPACE, policy).path("spec"))
          .isEqualTo(definition(in.primary, NAMESPACE, policy).path("spec"));
    }

    in.dr.ok(
        "patch",
        "service/plain",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{\"sessionAffinity\":\"None\"}}");
    in.dr.ok("delete", "networkpolicy", "web", "-n", NAMESPACE);
    eventually(
        () -> in.dr.field("service", "plain", NAMESPACE, "{.spec.sessionAffinity}"), "ClientIP");
    eventually(() -> in.dr.field("networkpolicy", "web", NAMESPACE, "{.spec}"), "ipBlock");
  }

  @Test
  @Order(4)
  void a_failback_restores_every_original() {
    move(in.primary, in.dr, "cluster2");
    move(in.dr, in.primary, "cluster1");

    assertThat(definitions()).isEqualTo(originals);
  }

  @Test
  @Order(5)
  void a_change_of_a_routes_secret_arrives() {
    in.primary.ok("create", "secret", "generic", "users", "-n", NAMESPACE, "--from-literal=auth=a");
    in.primary.ok(
        "annotate",
        "ingress/web",
        "-n",
        NAMESPACE,
        "nginx.ingress.kubernetes.io/auth-secret=users");
    eventually(() -> in.dr.ok("get", "secrets", "-n", NAMESPACE), "users");
    synced("Copied");
    String changed = "{\"data\":{\"tls.crt\":\"bmV3\"}}";
    in.primary.ok("patch", "secret/web-tls", "-n", NAMESPACE, "-p", changed);
    eventually(() -> in.dr.field("secret", "web-tls", NAMESPACE, "{.data}"), "bmV3");
  }

  @Test
  @Order(6)
  void fields_that_an_unknown_controller_assigns_stay_at_their_site() {
    for (Kubectl site : List.of(in.primary, in.dr)) {
      String address = site.equals(in.dr) ? "198.51.100.7" : "192.0.2.40";
      String patch =
          "{'metadata':{'annotations':{'example.com/vip':'%1$s'}},'spec':{'loadBalancerIP':'%1$s'}}"
              .formatted(address);
      String status = "{'status':{'loadBalancer':{'ingress':[{'ip':'%s'}]}}}".formatted(address);
      site.ok(
          "patch",
          "service/balanced",
          "-n",
          NAMESPACE,
          "--field-manager=balancer",
          "--subresource=status",
          "-p",
          status.replace('\'', '"'));
      site.ok(
          "patch",
          "service/balanced",
          "-n",
          NAMESPACE,
          "--field-manager=balancer",
          "-p",
          patch.replace('\'', '"'));
    }
    in.primary.ok("label", "service/balanced", "-n", NAMESPACE, "edited=yes");
    eventually(() -> in.dr.field("service", "balanced", NAMESPACE, "{.metadata.labels}"), "edited");
    assertThat(
            in.dr.field(
                "service",
                "balanced",
                NAMESPACE,
                "{.spec.loadBalancerIP} {.metadata.annotations.example\\.com/vip}"))
        .isEqualTo("198.51.100.7 198.51.100.7");
  }

  @Test
  @Order(7)
  void the_example_hooks_meet_the_restricted_pod_security_standard() {
    in.quorum.apply(
        "---\n{apiVersion: v1, kind: Namespace, metadata: {name: production, labels: {pod-security.kubernetes.io/warn: restricted}}}");
    assertThat(
            in.quorum
                .run(
                    "create",
                    "job",
                    "plain",
                    "--image=plain",
                    "-n",
                    "production",
                    "--dry-run=server")
                .toString())
        .contains("would violate PodSecurity");
    in.quorum.ok("apply", "-f", "../deploy/hooks", "--dry-run=server", "--warnings-as-errors");
  }

  private static void move(Kubectl from, Kubectl to, String target) {
    healthy(from, NAMESPACE, GROUP);
    condition(from, NAMESPACE, GROUP, "ReadyForFailover", "Ready:");
    from.apply(failover(CANONICAL, NAMESPACE, "to-" + target, GROUP, target));
    completes(from, NAMESPACE, "to-" + target);
    condition(to, NAMESPACE, GROUP, "Reachable", "Reachable: " + target, "routes are admitted");
    condition(to, NAMESPACE, GROUP, "Synced", "Copied");
  }

  private List<JsonNode> definitions() {
    return COPIED.stream().map(object -> definition(in.primary, NAMESPACE, object)).toList();
  }

  private void synced(String... texts) {
    condition(in.primary, NAMESPACE, GROUP, "Synced", texts);
  }

  private static void status(Kubectl site, String object, String status) {
    site.ok(
        "patch",
        object,
        "-n",
        NAMESPACE,
        "--subresource=status",
        "--type=merge",
        "-p",
        ("{'status':" + status + "}").replace('\'', '"'));
  }

  private static void bind(Kubectl site, String role) {
    site.ok("apply", "-f", "../deploy/rbac-%s.yaml".formatted(role));
    site.ok(
        "create",
        "clusterrolebinding",
        role,
        "--clusterrole=siterecovery-control-plane-" + role,
        "--serviceaccount=site-recovery:" + NAMESPACE);
  }
}
