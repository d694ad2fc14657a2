package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The primary site is destroyed. An operator follows the manual up to the failback. */
@Tag("site-loss")
class ReplaceSiteE2E {

  private static final String PAGE = "troubleshooting/replace-a-site";
  private static final String NAMESPACE = "production";
  private static final Map<String, DiskLayout> VMS =
      Map.of("web", DiskLayout.parse("tiebreaker-dr"), "db", DiskLayout.parse("two-at-dr"));

  @AutoClose
  private final FailoverWorld in =
      new FailoverWorld(
          (folder, home, stop, boot) -> EmbeddedWorld.withLayouts(folder, home, stop, boot, VMS));

  private final PgctlPrompt pgctl = new PgctlPrompt(in.world);

  @TempDir private Path directory;

  @Test
  void a_new_cluster_takes_the_role_while_the_vms_keep_running() throws Exception {
    in.primary.apply(FailoverWorld.group(CANONICAL, NAMESPACE, "shop", "web", "db"));
    awaitReady(in.primary);
    String oldCluster = primaryInZone();
    in.quorum.ok(
        "patch",
        "protectionzone",
        "prod",
        "-n",
        "dr-prod",
        "--type=merge",
        "-p",
        "{\"spec\":{\"primary\":{\"clusterId\":\"edited-by-a-tenant\"}}}");
    awaitText(this::primaryInZone, oldCluster);

    saveKubeconfig();
    paste(documented(PAGE, "pgctl config add-cluster --name cluster1"));
    String sandbox = in.world.rebuild("cluster1");
    String replace = find(sandbox, "pgctl (deployment replace-site .*)").getFirst() + " --yes";
    String status = awaitStatus("pgctl failover --all");
    assertThat(status).contains("If cluster1 will never return");
    awaitText(() -> pgctl.type(replace).text(), "production/shop (still active there)");
    run(find(status, "pgctl (failover --all .*)").getFirst() + " --yes --accept-loss");
    String instances = instances(in.dr);
    assertThat(instances).contains("db Running", "web Running");

    aNodeNameOfTheSurvivorIsRefused(replace);
    replaceAsDocumented(find(sandbox, "--server (\\S+)").getFirst());
    status = awaitStatus("linstor resource create");
    assertThat(status)
        .contains("disk db-disk of VM db: no replica", "disk web-disk of VM web: no replica");
    assertThat(status).doesNotContain("pgctl failback");
    assertThat(in.dr.field("pg", "shop", NAMESPACE, "{.metadata.annotations}"))
        .doesNotContain("copy-of");
    theOldClusterCannotRejoin(oldCluster);
    awaitText(() -> pgctl.type(replace).text(), "The new cluster is now cluster1");
    awaitText(
        () ->
            in.primary
                .run(
                    "get",
                    "configmap",
                    "site-recovery-fence",
                    "-n",
                    NAMESPACE,
                    "-o",
                    "jsonpath={.data}")
                .text(),
        "web");
    awaitText(
        () ->
            in.primary
                .run(
                    "patch",
                    "vm",
                    "web",
                    "-n",
                    NAMESPACE,
                    "--dry-run=server",
                    "--type=merge",
                    "-p",
                    "{\"spec\":{\"running\":null,\"runStrategy\":\"Always\"}}")
                .text(),
        "denied");

    // The manual has the user remove old nodes. pgctl removes those that remain.
    String disk = in.dr.field("pvc", "web-disk", NAMESPACE, "{.spec.volumeName}");
    String node = find(status, "linstor resource create (\\S+) " + disk).getFirst();
    assertThat(lose(node)).isEmpty();
    assertThat(lose(node)).singleElement().asString().contains("still connected");

    Kubectl.Answer rebuilt =
        pgctl.confirm(documented(PAGE, "pgctl deployment rebuild-replicas").replace("pgctl ", ""));
    assertThat(rebuilt.code()).as(rebuilt.text()).isZero();
    assertThat(rebuilt.text()).contains("Removed the lost node", "Created a replica");
    status = awaitStatus("pgctl failback");
    assertThat(instances(in.dr)).as("no VM was restarted").isEqualTo(instances);
    run(find(status, "pgctl (failback .*)").getFirst() + " --yes");

    assertThat(instances(in.primary)).contains("db Running", "web Running");
    awaitReady(in.primary);
    assertThat(pgctl.type("status").text()).doesNotContain("linstor node lost", "new cluster");
    assertThat(
            VmHistories.onBothSites(in.world.apiServer("cluster1"), in.world.apiServer("cluster2")))
        .isEmpty();
    assertThat(in.world.apiServer("cluster2").history())
        .filteredOn(entry -> entry.verb().equals("delete"))
        .noneMatch(entry ->
            entry.resource().matches("protectiongroups.*|virtualmachines\\..*|persistentvolume.*"));
    assertThat(in.world.drbd().doubleUses()).isEmpty();
    assertThat(in.world.drbd().writes().lost()).isEmpty();
  }

  /** The sandbox has no Service through which pgctl could find the onboarding API. */
  private void replaceAsDocumented(String server) throws IOException {
    saveKubeconfig();
    assertThat(pgctl.type("config test").text()).contains("the kubeconfig of cluster1 has changed");
    paste(
        documented(PAGE, "pgctl (?:config add-cluster|kubeconfig|deployment replace-site)")
            + " --yes --server "
            + server);
  }

  /** Returns the errors of {@code linstor node lost}. */
  private List<String> lose(String node) {
    return in.world.hosts().run(node, List.of("linstor", "node", "lost", node)).stderr();
  }

  private void saveKubeconfig() throws IOException {
    Files.copy(
        in.world.kubeconfig("cluster1"),
        directory.resolve("cluster1.kubeconfig"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** The lines of a page that start with a pattern. */
  private static String documented(String page, String start) throws IOException {
    return String.join(
        "\n", find(Files.readString(Path.of("../docs", page + ".md")), "(?m)^(" + start + " .*)"));
  }

  private void paste(String lines) {
    Kubectl.Answer result = pgctl.paste(directory, lines);
    assertThat(result.code()).as(result.text()).isZero();
  }

  private void aNodeNameOfTheSurvivorIsRefused(String replace) {
    String node =
        "{apiVersion: v1, kind: Node, metadata: {name: twin, labels: {linbit.com/hostname: twin}}, spec: {unschedulable: true}}";
    List<Kubectl> sites = List.of(in.primary, in.dr);
    sites.forEach(site -> site.apply("---\n" + node));
    assertThat(pgctl.type(replace).text()).contains("both sites have nodes named twin");
    sites.forEach(site -> site.ok("delete", "node", "twin"));
  }

  /** The zone names the old cluster if the tenant-manager died half-way, or if Git restores it. */
  private void theOldClusterCannotRejoin(String oldCluster) {
    String newCluster = primaryInZone();
    assertThat(newCluster).isNotEqualTo(oldCluster);
    in.world.tenantManager().kill();
    in.quorum.ok(
        "patch",
        "protectionzone",
        "prod",
        "-n",
        "dr-prod",
        "--type=merge",
        "-p",
        "{\"spec\":{\"primary\":{\"clusterId\":\"%s\"}}}".formatted(oldCluster));
    in.world.tenantManager().revive();
    awaitText(this::primaryInZone, newCluster);
  }

  private static void awaitReady(Kubectl cluster) {
    String ready = "jsonpath={.status.conditions[?(@.type=='ReadyForFailover')].status}";
    awaitText(() -> cluster.run("get", "pg", "shop", "-n", NAMESPACE, "-o", ready).text(), "True");
  }

  private String primaryInZone() {
    return in.quorum.field("protectionzone", "prod", "dr-prod", "{.spec.primary.clusterId}");
  }

  private static String instances(Kubectl cluster) {
    return cluster.ok(
        "get",
        "vmi",
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={range .items[*]}{.metadata.name} {.status.phase} {.metadata.uid};{end}");
  }

  private void run(String command) {
    Kubectl.Answer result = pgctl.type(command);
    assertThat(result.code()).as(result.text()).isZero();
  }

  private String awaitStatus(String expected) {
    String status = awaitText(() -> pgctl.type("status").text(), expected);
    return status;
  }

  private static String awaitText(Supplier<String> output, String expected) {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofSeconds(80))
        .until(output::get, text -> text.contains(expected));
  }

  private static List<String> find(String text, String pattern) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
