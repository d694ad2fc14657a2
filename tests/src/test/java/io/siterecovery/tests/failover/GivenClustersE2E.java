package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./quickstart --clusters DIR}, on API servers that have nothing installed. */
@Tag("quickstart")
class GivenClustersE2E {

  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path dir;

  private final Vertx vertx = Vertx.vertx();
  private final List<KubernetesApiServer> servers = new ArrayList<>();

  private void start(String... roles) throws Exception {
    for (String role : roles) {
      KubernetesApiServer server =
          KubernetesApiServer.start(
              vertx, new KubernetesApiServer.Options(role, dir.resolve(role), 0));
      servers.add(server);
      Files.writeString(
          dir.resolve(role + ".kubeconfig"), server.kubeconfig("me", "system:masters"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    servers.forEach(KubernetesApiServer::close);
    vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
  }

  @Test
  void a_group_moves_there_and_once_more_with_what_the_first_run_left() throws Exception {
    start("primary", "dr", "quorum");
    quickstart();
    quickstart();
  }

  @Test
  void two_clusters_are_enough_for_the_drbd_operator() throws Exception {
    start("primary", "dr");
    quickstart("--storage=drbd-operator", "--two-clusters");
    quickstart("--storage=drbd-operator", "--two-clusters");
  }

  private void quickstart(String... more) throws Exception {
    Path log = dir.resolve("quickstart.log");
    List<String> command =
        new ArrayList<>(
            List.of(
                HOME.resolve("quickstart").toString(),
                "--clusters",
                dir.toString(),
                "--exit",
                "--vm-stop-seconds=0",
                "--vm-boot-seconds=0",
                "--state=" + dir.resolve("state")));
    command.addAll(List.of(more));
    Process quickstart =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    boolean ended = quickstart.waitFor(10, TimeUnit.MINUTES);
    quickstart.destroy();
    assertThat(ended && quickstart.waitFor() == 0).as(Files.readString(log)).isTrue();
  }
}
