package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The refusals of bin/images. {@link InstallationIT} builds and pushes with it. */
class ImagesCommandTest {

  @TempDir Path tools;

  @ParameterizedTest
  @CsvSource({
    "--insecure, Specify a registry",
    "https://127.0.0.1:1, without https://",
    "127.0.0.1:1 --tool kaniko, 'must be docker, podman or buildah'",
    "127.0.0.1:1 --java-base, --java-base needs a value"
  })
  void a_wrong_argument_is_named(String arguments, String message) throws Exception {
    assertThat(run(2, arguments)).contains(message).hasLineCount(1);
  }

  @Test
  void everything_that_is_missing_is_named_at_once() throws Exception {
    PlaybooksIT.requireTool("curl");
    int closed;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closed = socket.getLocalPort();
    }
    assertThat(run(1, "127.0.0.1:" + closed))
        .contains("No container tool works", "Maven 3.10", "npm was not found")
        .contains("The registry 127.0.0.1:" + closed + " is unreachable");
  }

  /** Runs it on a machine that has only a shell and its usual tools. */
  private String run(int exit, String arguments) throws Exception {
    for (String tool : List.of("bash", "dirname", "readlink", "sed", "curl")) {
      for (String folder : System.getenv("PATH").split(":", -1)) {
        if (Files.isExecutable(Path.of(folder, tool)) && !Files.exists(tools.resolve(tool))) {
          Files.createSymbolicLink(tools.resolve(tool), Path.of(folder, tool));
        }
      }
    }
    List<String> command = new ArrayList<>(List.of("../bin/images"));
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", tools.toString());
    builder.environment().put("HOME", tools.toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exit);
    return output;
  }
}
