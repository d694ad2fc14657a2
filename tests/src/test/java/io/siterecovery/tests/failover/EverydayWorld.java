package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ProtectionManifests;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import org.awaitility.core.ThrowingRunnable;

/** The sandbox of {@link EverydayE2E}, and the tools of its users. */
final class EverydayWorld implements AutoCloseable {

  /** Shorten it to see a known fault sooner. */
  private static final Duration PATIENCE =
      Duration.ofSeconds(Long.getLong("everyday.patience", FailoverWorld.TIMEOUT.toSeconds()));

  final FailoverWorld in;
  final boolean hasOperator;
  final EverydayTruth truth;
  final EverydayClaims claims;

  private final PgctlPrompt pgctl;

  EverydayWorld(String storageModel, List<String> namespaces) {
    in =
        new FailoverWorld((folder, home, _, _) ->
            EmbeddedWorld.withNamespaces(folder, home, storageModel, namespaces));
    hasOperator = storageModel.equals("drbd-operator");
    truth = new EverydayTruth(in.world);
    claims = new EverydayClaims(truth);
    try {
      pgctl = new PgctlPrompt(in.world);
      prepare();
    } catch (RuntimeException | AssertionError e) {
      in.world.close();
      throw e;
    }
  }

  private void prepare() {
    if (hasOperator) {
      in.quorum.apply(
          ProtectionManifests.policy("dr-prod").replaceAll(" *replicationEndpoint.*\n", ""));
    } else {
      in.world.drbd().addNode("third", "third-node1");
    }
    for (String site : EverydayTruth.SITES) {
      soon(
          () -> assertThat(truth.all(site, "nodes")).allMatch(n -> n.at("/spec/taints").isEmpty()));
    }
  }

  String storageClass() {
    return hasOperator ? "ocs-storagecluster-ceph-rbd" : "linstor-geo";
  }

  Kubectl at(String site) {
    return site.equals("cluster1") ? in.primary : in.dr;
  }

  /** Runs pgctl, which may refuse. */
  Kubectl.Answer attempt(String words) {
    Kubectl.Answer answer = pgctl.inProcess().run(words);
    System.out.printf("%s $ pgctl %s%n%s", LocalTime.now(ZoneOffset.UTC), words, answer.text());
    assertFitsTheModel(answer.text());
    return answer;
  }

  /** Runs a command of pgctl that must succeed. */
  String pgctl(String words) {
    Kubectl.Answer answer = attempt(words);
    assertThat(answer.code()).as("the exit code of pgctl %s:%n%s", words, answer.text()).isZero();
    return answer.text();
  }

  /** Runs a printed command line against a cluster. */
  void paste(String cluster, String commands) {
    String line = "export KUBECONFIG='%s'; %s".formatted(in.world.kubeconfig(cluster), commands);
    Kubectl.Answer answer = pgctl.paste(Path.of("."), line);
    assertThat(answer.code()).as("on %s: %s%n%s", cluster, commands, answer.text()).isZero();
  }

  String status() {
    return pgctl.inProcess().run("status").text();
  }

  void assertInvariants(String namespace) {
    assertFitsTheModel(claims.findings(namespace).toString());
    assertThat(in.world.drbd().doubleUses()).as("disks that were open at both sites").isEmpty();
  }

  void assertFitsTheModel(String text) {
    if (hasOperator) {
      assertThat(text.toLowerCase(Locale.ROOT)).doesNotContain("linstor", "drbdadm");
    }
  }

  void soon(ThrowingRunnable assertion) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .untilAsserted(assertion);
  }

  void awaitRunning(EverydayVm vm) {
    soon(() -> assertThat(truth.sitesThatRun(vm)).as("where %s runs", vm).containsExactly(vm.site));
  }

  @Override
  public void close() {
    in.close();
  }
}
