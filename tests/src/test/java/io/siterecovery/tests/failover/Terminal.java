package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shell in the project's folder with a running quickstart. There, {@code target/quickstart} is
 * the state of a test's world.
 */
final class Terminal {

  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");

  /** There is no terminal to ask on, so flags give the answer yes. */
  private static final String PROLOGUE =
      """
      pgctl() {
          case $1 in
              failover) command pgctl "$@" --force --accept-loss ;;
              failback | restore) command pgctl "$@" --yes ;;
              *) command pgctl "$@" ;;
          esac
      }
      """;

  private final Path project = Path.of("..").toAbsolutePath().normalize();
  private final Path here;

  Terminal(EmbeddedWorld world) {
    this(world.kubeconfig("cluster1").resolveSibling(""));
  }

  Terminal(Path state) {
    try {
      here = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "terminal-");
      // The scripts take the folder that they are really in for the project's.
      copy(project.resolve("bin"), Files.createDirectory(here.resolve("bin")));
      Files.createSymbolicLink(here.resolve("sandbox"), project.resolve("sandbox"));
      Files.createSymbolicLink(here.resolve("pgctl"), project.resolve("pgctl"));
      Files.createDirectory(here.resolve("target"));
      Files.createSymbolicLink(here.resolve("target/quickstart"), state);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs the commands under these headings of a page in docs, as printed, in one shell.
   *
   * @param headings {@code <page>#<heading>} for those of another page
   */
  String type(String page, String... headings) {
    try {
      StringBuilder commands = new StringBuilder();
      for (String heading : headings) {
        String[] location = (heading.contains("#") ? heading : page + "#" + heading).split("#", 2);
        commands
            .append(
                commands(
                    Files.readString(project.resolve("docs").resolve(location[0])), location[1]))
            .append('\n');
      }
      Process shell =
          new ProcessBuilder("bash", "-exc", PROLOGUE + commands)
              .directory(here.toFile())
              .redirectErrorStream(true)
              .start();
      shell.getOutputStream().close();
      String message = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(shell.waitFor()).as(message).isZero();
      return message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Blocks that name a language are sample output or files, not commands. */
  private static String commands(String page, String heading) {
    int start = page.indexOf("\n## " + heading + "\n");
    assertThat(start).as("heading %s", heading).isNotNegative();
    String commands =
        BLOCK
            .matcher(page.substring(start).split("(?m)^## ", 3)[1])
            .results()
            .filter(block -> block.group(1).isEmpty())
            .map(block -> block.group(2))
            .collect(Collectors.joining("\n"));
    assertThat(commands).as(heading).isNotEmpty();
    return commands;
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(from)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      Files.copy(file, to.resolve(file.getFileName().toString()));
    }
  }
}
