package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingAgentTest {

  @TempDir private Path login;

  @Test
  void a_certificate_that_kafka_cannot_read_does_not_replace_the_login() throws Exception {
    store("bootstrap.servers", "localhost:9093");
    store("security.protocol", "SASL_SSL");
    store("user", "site-1");
    store("password", "secret");
    Map<String, String> environment =
        Map.of(
            "NODE_NAME", "n1",
            "CLUSTER_NAME", "c",
            "SITE_ID", "1",
            "KAFKA_LOGIN_DIR", login.toString());
    try (ReloadingAgent agent = new ReloadingAgent(environment)) {
      store("ca.crt", "no certificate");
      assertThat(agent.reload()).isFalse();
    }
  }

  private void store(String entry, String value) throws IOException {
    Files.writeString(login.resolve(entry), value);
  }
}
