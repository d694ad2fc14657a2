package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts of {@code .ci} in a repository of their own, with stand-ins for the tools. */
class CiScriptsTest {

  /** Two of these fit into a build. */
  private static final String SUITES =
      """
      a 15
          a/*
      b 15
          b/*
      c 15
          other/*
          c/*
      d 15
          d/*
      """;

  @TempDir Path dir;

  @BeforeEach
  void there_is_a_repository() throws Exception {
    for (String file : List.of(".ci/run", ".ci/select", "bin/launch.sh")) {
      Files.createDirectories(dir.resolve(file).getParent());
      Files.copy(Path.of("..", file), dir.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    for (String tool :
        List.of(
            ".ci/setup",
            ".ci/lint-real-stack",
            "site-manager/build-page",
            "bin/mvn",
            "bin/npm",
            "bin/shellcheck")) {
      append(tool, "#!/usr/bin/env bash\necho \"${0##*/} $*\"\n[[ $* != *${FAIL:-nothing}* ]]\n");
      assertThat(dir.resolve(tool).toFile().setExecutable(true)).isTrue();
    }
    append(".ci/suites", SUITES);
    append("m/src/test/java/SomeIT.java", "@Tag(\"d\")\nclass SomeIT extends Helper {}\n");
    run(0, "git init -q");
    commit("README.md", 0);
    commit("README.md", 10);
  }

  @Test
  void the_rotation_follows_the_number_of_commits_or_of_the_build() throws Exception {
    assertThat(selected("")).containsExactly("c", "d");
    commit("README.md", 10);
    assertThat(selected("")).containsExactly("d", "a");
    assertThat(selected("--build 09")).containsExactly("b", "c");
  }

  @Test
  void the_newest_change_comes_first_and_what_does_not_fit_is_named() throws Exception {
    commit("c/deep/file with spaces", 11);
    commit("d/file", 12);

    assertThat(selected("--build 0")).containsExactly("a", "d");
    assertThat(run(0, ".ci/select --build 0"))
        .containsSubsequence("HAVE CHANGED", ".ci/run suite c\n", "unchanged", ".ci/run suite b\n");

    append("c/deep/file with spaces", "not committed");
    assertThat(selected("--build 0")).containsExactly("a", "c");
  }

  @Test
  void an_old_change_counts_only_if_it_is_after_the_given_commit() throws Exception {
    commit("d/file", 11);
    commit("README.md", 23);

    assertThat(selected("--build 0")).containsExactly("a", "b");
    assertThat(selected("--build 0 --since HEAD~1")).containsExactly("a", "b");
    assertThat(selected("--build 0 --since HEAD~2")).containsExactly("a", "d");
  }

  @ParameterizedTest
  @CsvSource({"SomeIT", "Helper"})
  void a_changed_test_or_helper_selects_its_suite(String name) throws Exception {
    commit("m/src/test/java/" + name + ".java", 11);

    assertThat(selected("--build 0")).containsExactly("a", "d");
  }

  @Test
  void a_change_of_pgctl_restore_selects_its_suite_at_every_turn() throws Exception {
    Files.writeString(dir.resolve(".ci/suites"), Files.readString(Path.of("../.ci/suites")));
    commit("pgctl/src/main/java/io/siterecovery/pgctl/restore/RestoreCommand.java", 11);

    List<String> suites = TiersTest.suites();
    for (int build = 0; build < suites.size(); build++) {
      assertThat(selected("--build " + build)).contains("restore", suites.get(build));
    }
  }

  @Test
  void a_build_runs_every_stage_and_a_stage_runs_alone() throws Exception {
    assertThat(run(0, ".ci/run"))
        .containsSubsequence(
            "\nsetup", "-Plint", "mvn -B verify", "-Dtags=critical", "& (c|d)", ".ci/run suite a b")
        .doesNotContain("FAILED");
    assertThat(run(0, ".ci/run suite b")).contains("& (b)").doesNotContain("setup", "lint");
  }

  @Test
  void a_failure_ends_the_build_with_the_commands_that_remain() throws Exception {
    assertThat(run(1, "FAIL=spotless .ci/run"))
        .containsPattern("FAILED +.ci/run lint")
        .containsPattern("not run +.ci/run suite c d")
        .doesNotContain("-Plint", "mvn -B verify");
  }

  @ParameterizedTest
  @CsvSource({
    "suite a typo, No suite is named 'typo'",
    "suite, Name at least one suite",
    "typo, No stage is named 'typo'",
    "--since typo, --since needs a commit",
    "--build, --build needs a number"
  })
  void a_wrong_argument_runs_nothing(String arguments, String message) throws Exception {
    assertThat(run(1, ".ci/run " + arguments)).startsWith(message).doesNotContain("Stage:");
  }

  private List<String> selected(String options) throws Exception {
    return run(0, ".ci/select " + options + " 2>/dev/null").lines().toList();
  }

  private void commit(String file, int hour) throws Exception {
    append(file, "\n");
    run(
        0,
        "git add -A; GIT_COMMITTER_DATE=2020-01-01T%02d:00:00Z git -c user.name=t -c user.email=t commit -qm t"
            .formatted(hour));
  }

  private void append(String file, String text) throws IOException {
    Files.createDirectories(dir.resolve(file).getParent());
    Files.writeString(
        dir.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private String run(int exitCode, String command) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", "PATH=$PWD/bin:$PATH; " + command)
            .directory(dir.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
