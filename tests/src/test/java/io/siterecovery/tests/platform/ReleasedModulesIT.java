package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceModule;
import java.io.ByteArrayOutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Service modules that were written against earlier commits compile and run unchanged. Each one
 * calls the platform and stores what it got in a ConfigMap.
 */
@Tag("critical")
class ReleasedModulesIT {

  /** They are text files, so that no tool compiles or refactors them with the project. */
  private static final Path SOURCES = Path.of("src/test/resources/service-modules");

  private static final String INVENTORY =
      """
      {alias: cluster2, tenant: 'true', failover: planned,
       setting: SITE_RECOVERY_QUORUM_KUBECONFIG, kafka: SASL_PLAINTEXT,
       cluster: cluster1, user: tenant-prod, identity: 'true', version: '1', review: 'true',
       observed: inventory, byVersion: inventory, data: '23', found: inventory,
       staleDelete: CONFLICT 409, vanished: production/inventory, watchVersion: 'true',
       reachable: cluster2, told: 'false', event: Healthy, offsets: 'true', metric: '42.0'}
      """;

  private static final String AUDIT =
      """
      {groups: '7', tenant: 'true', partial: Allow, urgency: '2', guarded: 'true',
       metadataOnly: 'true', kept: '[audit]', resumed: audit,
       absentService: 404 false, absentPod: NOT_FOUND, event: SiteDown, checksum: 'true'}
      """;

  @TempDir Path dir;

  @Test
  void modules_of_earlier_commits_compile_and_run() throws Exception {
    URL[] folders = {compile("7364d68", "InventoryModule"), compile("033f0103", "AuditModule")};
    TwoSites world = new TwoSites(dir);
    try (URLClassLoader loader = new URLClassLoader(folders, getClass().getClassLoader())) {
      try {
        world.deployment("prod", "production");
        world.kafka().createTopic(Topics.operations("prod"), false, 1);
        world.startControlPlane(
            ServiceLoader.load(ServiceModule.class, loader).stream()
                .filter(provider -> loader.equals(provider.type().getClassLoader()))
                .map(ServiceLoader.Provider::get)
                .toArray(ServiceModule[]::new));

        assertThat(report(world, "inventory")).isEqualTo(new YAMLMapper().readTree(INVENTORY));
        assertThat(report(world, "audit")).isEqualTo(new YAMLMapper().readTree(AUDIT));
      } finally {
        world.close();
      }
    }
  }

  /** Returns a class path entry with the module and its service file. */
  private URL compile(String commit, String name) throws Exception {
    Path classes = dir.resolve(commit);
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(services.resolve(ServiceModule.class.getName()), "example." + name);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Path source = classes.resolve(name + ".java");
    Files.copy(SOURCES.resolve(commit).resolve(name + ".java.txt"), source);
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                output,
                output,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(exitCode).as(output.toString(StandardCharsets.UTF_8)).isZero();
    return classes.toUri().toURL();
  }

  private static JsonNode report(TwoSites world, String module) {
    return soon()
        .until(
            () -> get(world.onQuorum.get(ResourceKind.CONFIG_MAP, "dr-prod", module)),
            Optional::isPresent)
        .map(report -> KubernetesJson.tree(report).path("data"))
        .orElseThrow();
  }
}
