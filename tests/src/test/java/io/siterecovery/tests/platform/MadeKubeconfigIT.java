package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates kubeconfigs in each way that docs/install/onboarding.md shows, starting from a kubeconfig
 * that is refused.
 */
@Tag("onboarding")
class MadeKubeconfigIT {

  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private KubernetesApiServer server;
  private Path own;

  @BeforeEach
  void start() throws Exception {
    server =
        KubernetesApiServer.start(
            vertx, new KubernetesApiServer.Options("site", dir.resolve("site"), 0));
    own = dir.resolve("own");
    Files.writeString(own, server.kubeconfig("me", "system:masters"));
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
    get(vertx.close());
  }

  @Test
  void the_script_makes_one_with_the_rights_of_the_control_plane() throws Exception {
    run("deploy/make-kubeconfig > '" + dir + "/made'");
    usable(Files.readString(dir.resolve("made")));
    // A second account has its own binding, and the first keeps its rights.
    run("deploy/make-kubeconfig --account second > '" + dir + "/second'");
    usable(Files.readString(dir.resolve("second")));
    usable(Files.readString(dir.resolve("made")));
    whereTokensAreShortLived();
  }

  /**
   * Hosted clusters limit the lifetime of tokens. The script then uses the token of a Secret, which
   * lives as long as the Secret.
   */
  private void whereTokensAreShortLived() throws Exception {
    Path kubectl = dir.resolve("bin/kubectl");
    Files.createDirectories(kubectl.getParent());
    // The embedded server has no controller that fills such a Secret.
    Files.writeString(
        kubectl,
        """
        #!/bin/bash
        PATH=${PATH#*:}
        kubectl "${@/--duration=8760h/--duration=1h}" || exit
        if [ "$1" = apply ]; then
            token=$(kubectl create token siterecovery-control-plane -n site-recovery --duration=99h)
            kubectl patch secret siterecovery-control-plane-token -n site-recovery --type merge \
                -p '{"stringData": {"token": "'$token'"}}' >&2
        fi
        """);
    assertThat(kubectl.toFile().setExecutable(true)).isTrue();
    run(
        "PATH='%s':$PATH deploy/make-kubeconfig --installed > '%s/made'"
            .formatted(kubectl.getParent(), dir));
    String made = Files.readString(dir.resolve("made"));
    usable(made);
    String token = made.replaceAll("(?s).*token: [^.]+\\.([^.]+).*", "$1");
    assertThat(new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8))
        .as("what the Secret has")
        .satisfies(claims ->
            assertThat(JSON.readTree(claims).path("exp").asLong())
                .isGreaterThan(Instant.now().getEpochSecond() + 90_000));
  }

  @Test
  void a_kubeconfig_that_verifies_nothing_is_enough() throws Exception {
    Files.writeString(
        own,
        Files.readString(own)
            .replaceFirst("certificate-authority-data: .*", "insecure-skip-tls-verify: true"));
    run("deploy/make-kubeconfig > '" + dir + "/made'");
    usable(Files.readString(dir.resolve("made")));
    assertThat(Files.readString(dir.resolve("output"))).contains("sha256 Fingerprint=");
  }

  @Test
  void the_lines_of_the_manual_make_one_too() throws Exception {
    String manual = Files.readString(HOME.resolve("docs/install/onboarding.md"));
    int start = manual.indexOf("kubectl get namespace site-recovery");
    String lines = manual.substring(start, manual.indexOf("```", start));
    assertThat(lines.lines()).hasSize(5);
    run(lines.replace("primary.kubeconfig", dir.resolve("primary.kubeconfig").toString()));
    usable(Files.readString(dir.resolve("primary.kubeconfig")));
  }

  private void usable(String text) throws Exception {
    Kubeconfig kubeconfig = KubeconfigReader.read(text.getBytes(StandardCharsets.UTF_8));
    assertThat(kubeconfig.credential()).isInstanceOf(Kubeconfig.Credential.Token.class);
    try (KubernetesCluster cluster =
        KubernetesCluster.of(vertx, "site", kubeconfig, Duration.ofSeconds(20), null)) {
      assertThat(get(cluster.get(ResourceKind.NAMESPACE, "", "kube-system"))).isPresent();
      assertThat(get(cluster.tryToList(ResourceKind.NODE).map("may"))).isEqualTo("may");
      assertThat(cluster.user().orElse("system:serviceaccount")).doesNotContain("me");
    }
  }

  private void run(String script) throws Exception {
    Path output = dir.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script)
            .directory(HOME.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("KUBECONFIG", own.toString());
    Process process = builder.start();
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
  }
}
