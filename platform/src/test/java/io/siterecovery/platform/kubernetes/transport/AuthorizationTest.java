package io.siterecovery.platform.kubernetes.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorizationTest {

  @TempDir Path account;

  @Test
  void a_token_that_the_kubelet_replaces_is_used_and_a_missing_one_keeps_the_last()
      throws Exception {
    Path file = Files.writeString(account.resolve("token"), "first\n");
    Authorization.FileToken token = new Authorization.FileToken(file, Runnable::run);
    assertThat(token.header()).isEqualTo("Bearer first");

    Files.writeString(file, "second");
    token.refresh();
    assertThat(token.header()).isEqualTo("Bearer second");

    Files.delete(file);
    token.refresh();
    assertThat(token.header()).isEqualTo("Bearer second");
  }
}
