package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release cannot lack the web page, and a developer's build says why it does. */
@Tag("console")
class PageBuildIT {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String MARKER = "site-manager/target/lib/has-web-page";

  private record Ended(int exit, String output) {}

  @TempDir Path dir;

  @BeforeEach
  void a_checkout_with_the_scripts() throws IOException {
    for (String script : List.of("site-manager/build-page", "packaging/archive/make")) {
      Files.copy(ROOT.resolve(script), file(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.writeString(file("site-manager/src/main/web/package-lock.json"), "{}");
    tool("node", "exit 0");
  }

  @Test
  void the_build_fails_if_npm_does_unless_the_page_is_optional() throws Exception {
    tool("npm", "exit 1");
    Ended required = run("site-manager/build-page web --optional=false");
    assertThat(required.exit()).isEqualTo(1);
    assertThat(required.output()).contains("npm could not install", "-Dpage.optional=true");
    Ended optional = run("site-manager/build-page web --optional=true");
    assertThat(optional.exit()).isZero();
    assertThat(optional.output()).contains("WITHOUT its web page");
  }

  @Test
  void a_build_without_node_succeeds_and_lacks_the_file_that_the_image_needs() throws Exception {
    tool("npm", "mkdir -p dist; touch dist/index.html");
    assertThat(run("site-manager/build-page web").exit()).isZero();
    assertThat(dir.resolve(MARKER)).exists();

    tool("node", "exit 1");
    Ended ended = run("site-manager/build-page web");
    assertThat(ended.exit()).isZero();
    assertThat(ended.output()).contains("WITHOUT its web page", "Node.js 26");
    assertThat(dir.resolve(MARKER)).doesNotExist();
    assertThat(ROOT.resolve("images/site-manager/Containerfile"))
        .content()
        .contains("COPY " + MARKER);
  }

  @Test
  void no_archive_is_made_or_kept_without_the_page() throws Exception {
    Files.writeString(file("site-manager/target/lib/site-manager-1.jar"), "classes only");
    Path older = Files.writeString(file("target/site-recovery.tar.gz"), "older");
    Ended ended = run("packaging/archive/make");
    assertThat(ended.exit()).isEqualTo(3);
    assertThat(ended.output()).contains("is NOT made", "without its web page");
    assertThat(older).doesNotExist();
  }

  private Path file(String name) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return file;
  }

  private void tool(String name, String script) throws IOException {
    Path tool = Files.writeString(file("tools/" + name), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
  }

  private Ended run(String command) throws Exception {
    Process process =
        new ProcessBuilder("bash", "-c", "PATH=$PWD/tools:$PATH " + command)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
