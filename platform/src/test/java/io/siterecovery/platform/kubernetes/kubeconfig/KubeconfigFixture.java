package io.siterecovery.platform.kubernetes.kubeconfig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.platform.Kubeconfig;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.Arguments;

/** A valid kubeconfig, which tests change at single places. */
class KubeconfigFixture {

  static final String SECRET = "s3cr3t-marker";

  @TempDir static Path dir;
  static TestAuthority authority;
  static String good;

  @BeforeAll
  static void make() throws Exception {
    authority = new TestAuthority(dir);
    good =
        """
        apiVersion: v1
        kind: Config
        preferences: {}
        clusters:
        - name: c
          cluster:
            server: https://10.0.0.1:6443
            certificate-authority-data: CA
        users:
        - name: u
          user:
            token: s3cr3t-marker
        contexts:
        - name: x
          context:
            cluster: c
            user: u
            namespace: default
        current-context: x
        """
            .replace("CA\n", base64(authority.certificatePem()) + "\n");
  }

  static Arguments row(String... parts) {
    return Arguments.of((Object[]) parts);
  }

  static String withCertificate() {
    return good.replace(
        "    token: s3cr3t-marker",
        "    client-certificate-data: "
            + base64(authority.certificatePem())
            + "\n    client-key-data: "
            + base64(authority.keyPem()));
  }

  static Kubeconfig read(String text) throws Kubeconfig.Refused {
    return KubeconfigReader.read(text.getBytes(UTF_8));
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
