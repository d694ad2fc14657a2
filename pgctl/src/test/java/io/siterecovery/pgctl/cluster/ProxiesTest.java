package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {

  private static final Map<String, String> ENVIRONMENT =
      Map.of("HTTPS_PROXY", "http://proxy:3128", "no_proxy", ".corp, 10.0.0.0/8,exact");

  @ParameterizedTest
  @CsvSource({
    "https://api.example.com, true",
    "https://api.corp, false",
    "https://exact, false",
    "https://10.1.2.3:6443, false",
    "https://11.1.2.3:6443, true",
    "https://127.0.0.1:6443, false",
    "http://api.example.com, false"
  })
  void follows_the_environment_as_kubectl_does(String server, boolean proxied) {
    Proxy proxy = Proxies.of(URI.create(server), null, ENVIRONMENT);
    assertThat(proxy.type()).isEqualTo(proxied ? Proxy.Type.HTTP : Proxy.Type.DIRECT);
  }

  @Test
  void the_kubeconfigs_own_proxy_wins() {
    Proxy proxy = Proxies.of(URI.create("https://api.corp"), "socks5://jump:1080", ENVIRONMENT);
    assertThat(proxy.type()).isEqualTo(Proxy.Type.SOCKS);
    assertThat(proxy.address()).hasToString("jump/<unresolved>:1080");
  }
}
