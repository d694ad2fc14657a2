package io.siterecovery.pgctl.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistrationTest {

  private static final String CONTEXT = "default/api:6443/admin";
  private static final String KUBECONFIG =
      """
      current-context: %1$s
      clusters: [{name: c, cluster: {server: "https://127.0.0.1:1"}}]
      contexts: [{name: "%1$s", context: {cluster: c}}]
      """;

  @TempDir Path dir;

  @BeforeEach
  void writeKubeconfigs() throws IOException {
    Files.writeString(dir.resolve("config"), KUBECONFIG.formatted(CONTEXT));
    Files.writeString(dir.resolve("config-west"), KUBECONFIG.formatted("admin"));
  }

  private void register(String primary, String dr) {
    Registration.of(Map.of(Role.PRIMARY, primary, Role.DR, dr), List.of(dir.resolve("config")), dir)
        .saveIn(Settings.read(dir.resolve("pgctl")));
  }

  @Test
  void a_context_is_named_and_a_file_is_copied() throws IOException {
    register(CONTEXT, "west");

    assertThat(Files.readAllLines(dir.resolve("pgctl/config")))
        .contains("PRIMARY_CLUSTER=" + CONTEXT, "DR_CLUSTER=west");
    assertThat(dir.resolve("pgctl/west.kubeconfig"))
        .hasSameTextualContentAs(dir.resolve("config-west"));
  }

  @Test
  void a_wrong_name_lists_the_contexts_and_changes_nothing() {
    assertThatThrownBy(() -> register("west", "east"))
        .hasMessageContainingAll("--dr", "east", CONTEXT);
    assertThatThrownBy(() -> register("west", "west")).hasMessageContaining("different clusters");
    assertThat(dir.resolve("pgctl")).doesNotExist();
  }

  @Test
  void an_earlier_copy_does_not_silently_replace_a_context() throws IOException {
    register(CONTEXT, "west");
    Files.writeString(dir.resolve("config"), KUBECONFIG.formatted("west"));
    Files.writeString(dir.resolve("config-east"), KUBECONFIG.formatted("admin"));

    assertThatThrownBy(() -> register("east", "west"))
        .hasMessageContaining("west.kubeconfig instead of the context");
  }
}
