package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.LinstorHttps;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code pgctl deployment verify} on real API servers, in the way of {@link InstallationIT}.
 */
@Tag("deployment-verify")
@Tag("exclusive")
class VerifiedInstallationIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path dir;

  @Test
  void after_the_printed_commands_the_deployment_is_verified() throws Exception {
    PrintedCommands installing = PrintedCommands.of("docs/install/install.md");
    try (BareClusters in = new BareClusters(dir)) {
      in.pushImages();
      LinstorHttps linstor = in.world.startLinstor("linstor-token");
      HelmCli shell = in.withContexts();
      for (String chart : installing.startingWith("helm install ")) {
        boolean isControlPlane = chart.startsWith("helm install site-recovery ");
        shell.type(
            in.withRegistry(chart) + (isControlPlane ? " --set controlPlane.replicas=1" : ""));
      }
      shell.type(installing.startingWith("bin/pgctl init").getFirst());
      shell.type(
          installing
                  .startingWith("bin/pgctl deployment create")
                  .getFirst()
                  .replace("production", "staging")
              + " --allowed-cidrs 127.0.0.0/8 --accept-drbd-version 9.3.3 --timeout 900");
      // Nothing routes the cluster IPs of these API servers, so LINSTOR is reached by its URL.
      Files.writeString(dir.resolve("ca.crt"), linstor.certificateAuthority());
      shell.type(
          """
          kubectl create secret generic linstor-credentials -n dr-prod --from-literal=url=%1$s \\
            --from-file=%2$s --from-literal=token=linstor-token
          kubectl patch pz prod -n dr-prod --type merge -p '{"spec": {"linstor": {"url": "%1$s"}}}'
          """
              .formatted(linstor.url(), dir.resolve("ca.crt")));

      String output =
          shell.type(
              installing
                  .startingWith("bin/pgctl deployment verify")
                  .getFirst()
                  .replace("production", "staging"));
      assertThat(output).contains("Test failover", "Fail back", "Deployment prod is verified");
      in.assertThatRbacRefusedNothing();
    }
  }
}
