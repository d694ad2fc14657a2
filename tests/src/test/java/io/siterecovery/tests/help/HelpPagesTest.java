package io.siterecovery.tests.help;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the pages of {@code bin/help} with the commands. The scripts print these pages without
 * building anything.
 */
@Tag("critical")
class HelpPagesTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path PAGES = ROOT.resolve("bin/help");
  private static final String WRITE =
      "mvn -pl tests -am test -Dtest=HelpPagesTest -Dhelp.write=true";

  /** The first page has a test in its own module. The second is that of a shell script. */
  private static final List<String> NOT_GENERATED = List.of("simulate", "images");

  /** The main class in the last line of a script. */
  private static final Pattern MAIN = Pattern.compile("(io\\.siterecovery\\.[\\w.]+) \"\\$@\"");

  private static final Pattern COMMANDS = Pattern.compile("(?s)\nCommands:\n(.*)");
  private static final Pattern COMMAND = Pattern.compile("(?m)^ {2}([a-z][-a-z]*) ");

  @Test
  void each_page_is_what_its_program_says() throws Exception {
    Map<String, String> reported = new TreeMap<>();
    for (Path script : programs()) {
      var main = MAIN.matcher(Files.readString(script));
      assertThat(main.find()).as("%s runs a class of ours", script).isTrue();
      ask(main.group(1), List.of(), script.getFileName().toString(), reported);
    }
    for (String name : NOT_GENERATED) {
      reported.put(name + ".txt", page(name));
    }
    if (Boolean.getBoolean("help.write")) {
      write(reported);
    }
    assertThat(pages())
        .as("bin/help is out of date; write it anew with: %s", WRITE)
        .isEqualTo(reported);
  }

  @Test
  void scripts_print_their_help_without_a_build(@TempDir Path clone) throws Exception {
    Files.createDirectories(clone.resolve("bin/help"));
    for (Path script : scripts()) {
      Files.copy(script, clone.resolve("bin").resolve(script.getFileName()));
    }
    Files.copy(ROOT.resolve("quickstart"), clone.resolve("quickstart"));
    Files.copy(ROOT.resolve("bin/launch.sh"), clone.resolve("bin/launch.sh"));
    for (String page : pages().keySet()) {
      Files.copy(PAGES.resolve(page), clone.resolve("bin/help").resolve(page));
    }
    for (Path script : scripts()) {
      String name = script.getFileName().toString();
      assertThat(run(clone, "bin/" + name, "--help")).isEqualTo(page(name));
    }
    assertThat(run(clone, "./quickstart", "--help")).isEqualTo(page("sandbox-quickstart"));
    assertThat(run(clone, "./quickstart", "--groups", "5", "-h"))
        .isEqualTo(page("sandbox-quickstart"));
    assertThat(run(clone, "bin/bench", "help")).isEqualTo(page("bench"));
    assertThat(run(clone, "bin/bench", "help", "storm")).isEqualTo(page("bench-storm"));
    assertThat(run(clone, "bin/bench", "help", "--help")).isEqualTo(page("bench-help"));
  }

  @Test
  void each_program_ends_with_2_when_an_option_is_wrong() throws Exception {
    for (Path script : programs()) {
      var main = MAIN.matcher(Files.readString(script));
      assertThat(main.find()).isTrue();
      String[] command = java(main.group(1), List.of("--no-such-option"));
      run(2, ROOT, command);
    }
  }

  private static void ask(
      String main, List<String> subcommand, String page, Map<String, String> reported)
      throws Exception {
    List<String> arguments = new ArrayList<>(subcommand);
    arguments.add("--help");
    String response = run(ROOT, java(main, arguments));
    reported.put(page + ".txt", response);
    for (String further : subcommands(response)) {
      ask(
          main,
          Stream.concat(subcommand.stream(), Stream.of(further)).toList(),
          page + "-" + further,
          reported);
    }
  }

  private static String[] java(String main, List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Dstdout.encoding=UTF-8",
                "-cp",
                System.getProperty("java.class.path"),
                main));
    command.addAll(arguments);
    return command.toArray(String[]::new);
  }

  private static List<String> subcommands(String help) {
    return COMMANDS
        .matcher(help)
        .results()
        .flatMap(list -> COMMAND.matcher(list.group(1)).results())
        .map(one -> one.group(1))
        .toList();
  }

  private static String run(Path folder, String... command) throws Exception {
    return run(0, folder, command);
  }

  /**
   * Runs a command without the environment of this build: neither a JDK nor Maven is on the path.
   */
  private static String run(int exitCode, Path folder, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String response = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).as("%s: %s", List.of(command), response).isEqualTo(exitCode);
    return response;
  }

  private static List<Path> scripts() throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve("bin"))) {
      return files.filter(Files::isRegularFile).filter(Files::isExecutable).sorted().toList();
    }
  }

  private static List<Path> programs() throws IOException {
    return scripts().stream()
        .filter(script -> !NOT_GENERATED.contains(script.getFileName().toString()))
        .toList();
  }

  private static String page(String name) throws IOException {
    return Files.readString(PAGES.resolve(name + ".txt"));
  }

  private static Map<String, String> pages() throws IOException {
    Map<String, String> pages = new TreeMap<>();
    try (Stream<Path> files = Files.list(PAGES)) {
      for (Path file : files.toList()) {
        pages.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return pages;
  }

  private static void write(Map<String, String> reported) throws IOException {
    Files.createDirectories(PAGES);
    for (String old : pages().keySet()) {
      Files.delete(PAGES.resolve(old));
    }
    for (Map.Entry<String, String> page : reported.entrySet()) {
      Files.writeString(PAGES.resolve(page.getKey()), page.getValue());
    }
  }
}
