package io.siterecovery.pgctl.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubeconfigCopyTest {

  @TempDir private Path folder;
  @AutoClose private FakeClusters clusters;
  private Path original;

  @BeforeEach
  void register() throws IOException {
    clusters = new FakeClusters(folder);
    KubeconfigCopy copy = new KubeconfigCopy(folder, "one");
    original = Files.copy(copy.file(), folder.resolve("mine"));
    copy.replaceWith(original);
    Files.setLastModifiedTime(copy.file(), FileTime.fromMillis(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/one", "hunter2"})
  void another_server_or_credential_is_reported_until_it_is_registered(String part)
      throws IOException {
    edit(part, part + "-new");
    assertThat(warnings())
        .contains(
            "pgctl config add-cluster --name one --kubeconfig " + original + " --role primary")
        .doesNotContain("hunter2");
    new KubeconfigCopy(folder, "one").replaceWith(original);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void another_current_context_and_a_broken_or_deleted_original_are_ignored() throws IOException {
    edit("current-context: c", "current-context: other");
    assertThat(warnings()).isEmpty();
    edit("]", "");
    assertThat(warnings()).isEmpty();
    Files.delete(original);
    assertThat(warnings()).isEmpty();
  }

  private void edit(String from, String to) throws IOException {
    Files.writeString(original, Files.readString(original).replace(from, to));
  }

  private String warnings() {
    assertThat(clusters.connection().sites()).hasSize(3);
    return clusters.printed();
  }
}
