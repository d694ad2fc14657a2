package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** API servers with several addresses, and with those of IPv6. */
class ServerAddressesTest extends ClusterScene {

  @Test
  void an_unreachable_address_is_skipped(Vertx vertx) throws Exception {
    answers(vertx, server.kubeconfig(SeveralAddresses.NAME, "localhost"));
  }

  @Test
  void an_address_of_ipv6_is_called(Vertx vertx) throws Exception {
    try (ScriptedApiServer six = new ScriptedApiServer(authority, InetAddress.ofLiteral("::1"))) {
      answers(vertx, six.kubeconfig("[::1]", null));
    } catch (IOException e) {
      Assumptions.abort("this machine has no IPv6: " + e.getMessage());
    }
  }

  private static void answers(Vertx vertx, Kubeconfig kubeconfig) throws Exception {
    try (KubernetesCluster cluster = KubernetesCluster.of(vertx, "x", kubeconfig, DEADLINE, null)) {
      assertThat(get(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a"))).isPresent();
    }
  }
}
