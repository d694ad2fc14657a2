package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/shard} in a repository of its own. */
class ShardRotationTest {

  private static final String SCRIPT = Path.of("../.ci/shard").toAbsolutePath().toString();

  @TempDir Path dir;

  @BeforeEach
  void there_is_a_repository() throws Exception {
    run("git", "init", "--quiet");
    commit(1);
  }

  @Test
  void five_builds_run_all_shards_even_if_each_covers_five_commits() throws Exception {
    List<String> shards = new ArrayList<>();
    for (int build = 0; build < 6; build++) {
      shards.add(run(SCRIPT));
      run(SCRIPT, "passed", shards.getLast());
      commit(5);
    }

    assertThat(shards).containsExactly("2", "3", "4", "5", "1", "2");
  }

  @Test
  void new_machines_rotate_with_each_commit() throws Exception {
    List<String> shards = new ArrayList<>();
    for (int build = 0; build < 5; build++) {
      shards.add(run(SCRIPT));
      commit(1);
    }

    assertThat(shards).containsExactly("2", "3", "4", "5", "1");
  }

  @Test
  void the_same_commit_gets_the_same_shard_again() throws Exception {
    run(SCRIPT, "passed", "4");

    assertThat(run(SCRIPT)).isEqualTo("4");
  }

  @Test
  void another_commit_does_not_escape_a_shard_that_has_not_passed() throws Exception {
    run(SCRIPT, "passed", "2");
    commit(1);
    assertThat(run(SCRIPT)).isEqualTo("3");
    commit(1);

    assertThat(run(SCRIPT)).isEqualTo("3");
  }

  @Test
  void a_damaged_record_is_ignored() throws Exception {
    run(SCRIPT, "passed", "4");
    Files.writeString(dir.resolve("site-recovery/last-build"), "not a record\n");

    assertThat(run(SCRIPT)).isEqualTo("2");
  }

  private void commit(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      run("git", "-c", "user.name=t", "-c", "user.email=t", "commit", "--allow-empty", "-qm", "t");
    }
  }

  private String run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    builder.environment().put("XDG_CACHE_HOME", dir.toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }
}
