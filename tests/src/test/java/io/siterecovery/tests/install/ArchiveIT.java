package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.siterecovery.tests.architecture.MarkdownLinks;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of "mvn package" without checkout or Maven, and a clone of the repository. */
@Tag("charts")
class ArchiveIT {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String MANY = "SITE_RECOVERY_MANY_DEPLOYMENTS=";
  private static final String SHOW_FLAGS = "SITE_RECOVERY_JAVA_OPTIONS=-XX:+PrintCommandLineFlags";

  @TempDir Path dir;

  @Test
  void commands_and_links_work_without_a_checkout() throws Exception {
    assumeTrue(
        Files.exists(ROOT.resolve("site-manager/target/classes/web/index.html")),
        "no archive is made without the web page, which needs Node.js");
    Path archive = dir.resolve("site-recovery.tar.gz");
    run(0, ROOT, ROOT.resolve("packaging/archive/make").toString(), archive.toString());
    Path folder = Files.createDirectory(dir.resolve("a folder"));
    run(0, folder, "tar", "xzf", archive.toString());
    Path top = folder.resolve("site-recovery");

    assertThat(run(2, top, "env", SHOW_FLAGS, "bin/control-plane"))
        .contains("KUBECONFIG is required", "-XX:MaxHeapSize=" + (1L << 30));
    assertThat(run(2, top, "env", SHOW_FLAGS, MANY + "true", "bin/control-plane"))
        .contains("KUBECONFIG is required", "-XX:MaxHeapSize=" + (2L << 30));
    assertThat(run(2, top, "env", MANY + "yes", "bin/control-plane"))
        .contains("MANY_DEPLOYMENTS must be true or false, not \"yes\"");
    assertThat(run(2, top, "bin/tenant-manager")).contains("KUBECONFIG is required");
    assertThat(run(2, top, "bin/sandbox", "quickstart", "--such")).contains("Unknown option");
    assertThat(top.resolve("charts/site-recovery/files/crds/failover-crd.yaml")).exists();
    assertThat(top.resolve("protection-group-crd.yaml")).exists();
    assertThat(top.resolve("failover-crd.yaml")).exists();
    assertThat(run(0, top, "./cmds/pgctl", "version", "--client")).contains("Client Version");
    assertThat(top.resolve("site-manager/target/lib/has-web-page")).exists();
    assertThat(top.resolve("helm/drbd-agent/files/agent/rbac.yaml")).exists();
    assertThat(top.resolve("helm/drbd-operator/files/operator/rbac-node.yaml")).exists();
    assertThat(run(2, top, "bin/drbd-operator", "node")).contains("NODE_NAME is not set");

    MarkdownLinks links = new MarkdownLinks(top);
    assertThat(links.broken()).as("broken links in the archive").isEmpty();
    assertThat(links.all())
        .allMatch(link -> link.target().startsWith(top))
        .extracting(link -> link.target().getFileName().toString())
        .contains("runbook.md", "openapi.yaml", "asyncapi.yaml");
  }

  /** The quickstart of a clone first builds everything. */
  @Test
  void a_clone_runs_the_quickstart() throws Exception {
    run(0, dir, "git", "clone", "--quiet", ROOT.toUri().toString(), "a clone");
    assertThat(run(0, dir.resolve("a clone"), "./quickstart", "--exit"))
        .contains("failover completed")
        .contains("log in with the token in target/quickstart/operator.token");
  }

  private String run(int exit, Path in, String... command) throws Exception {
    Path out = Files.createTempFile(dir, "out", "");
    ProcessBuilder builder =
        new ProcessBuilder(List.of(command))
            .directory(in.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("SITE_RECOVERY_"));
    Process process = builder.start();
    if (!process.waitFor(20, TimeUnit.MINUTES)) {
      process.destroyForcibly();
    }
    String message = Files.readString(out, StandardCharsets.UTF_8);
    assertThat(process.exitValue()).as(message).isEqualTo(exit);
    return message;
  }
}
