package io.siterecovery.platform.kubernetes.kubeconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.platform.Kubeconfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumAccessTest {

  @TempDir Path account;
  @TempDir Path authority;

  @BeforeEach
  void kubelet_writes_the_account() throws Exception {
    Files.writeString(account.resolve("ca.crt"), new TestAuthority(authority).certificatePem());
    Files.writeString(account.resolve("token"), "t1");
  }

  @Test
  void a_pod_calls_its_own_api_server_with_its_token() throws Exception {
    Kubeconfig read =
        QuorumAccess.read(
            account,
            Map.of(
                "KUBERNETES_SERVICE_HOST", "fd00::1",
                "KUBERNETES_SERVICE_PORT", "6443"));
    assertThat(read.server()).isEqualTo(URI.create("https://[fd00::1]:6443"));
    assertThat(read.credential())
        .isEqualTo(new Kubeconfig.Credential.TokenFile(account.resolve("token")));
  }

  @Test
  void a_folder_outside_a_pod_is_refused() {
    assertThatThrownBy(() -> QuorumAccess.read(account, Map.of()))
        .isInstanceOf(Kubeconfig.Refused.class)
        .hasMessageContaining("specify a kubeconfig file");
  }
}
