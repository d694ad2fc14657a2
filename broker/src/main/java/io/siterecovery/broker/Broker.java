package io.siterecovery.broker;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.siterecovery.common.PemCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's process. Its environment variables are set by the chart's broker.yaml.
 *
 * <p>It has no graceful shutdown, because its data ends with its pod. Clients move to the next
 * broker sooner if this one closes their connections at once.
 */
public final class Broker {

  private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
  private static final Path DATA = Path.of("/var/lib/broker/data");
  private static final int HTTP_PORT = 8080;

  /** Cloud providers take up to about a minute to create a load balancer. */
  private static final Duration LOAD_BALANCER_WAIT = Duration.ofSeconds(90);

  private static final Duration SESSION = Duration.ofMinutes(5);

  public static void main(String[] args) {
    try (KubernetesClient client =
        new KubernetesClientBuilder()
            .withHttpClientFactory(new JdkHttpClientFactory())
            .withConfig(new ConfigBuilder().withOnlyHttpWatches().build())
            .build()) {
      start(new QuorumCluster(client, setting("NAMESPACE")));
    } catch (IllegalArgumentException e) {
      LOG.error("cannot start: {}", e.getMessage());
      System.exit(2);
    } catch (Exception e) {
      LOG.error("cannot start", e);
      System.exit(1);
    }
  }

  private static void start(QuorumCluster cluster) throws Exception {
    String given = System.getenv().getOrDefault("BROKER_ADDRESS", "");
    SiteAddress sites =
        given.isEmpty()
            ? cluster.siteAddress(setting("HOST_IP"), LOAD_BALANCER_WAIT)
            : SiteAddress.given(given);
    String internal = "broker." + cluster.namespace() + ".svc";
    PemCertificate authority = cluster.authority();
    List<PlatformUser> users =
        List.of(
            cluster.user(
                setting("CONTROL_PLANE_SECRET"), "control-plane", PlatformUser.CONTROL_PLANE),
            cluster.user(
                setting("TENANT_MANAGER_SECRET"), "tenant-manager", PlatformUser.TENANT_MANAGER));
    List<String> hosts = Stream.concat(Stream.of(internal), sites.hosts().stream()).toList();
    KafkaServer kafka =
        KafkaServer.start(
            DATA, setting("POD_IP"), internal, sites, authority.issue(hosts), SESSION);
    for (PlatformUser user : users) {
      kafka.admit(user);
    }
    cluster.publish(authority, SiteAddress.join(internal, KafkaServer.INTERNAL_PORT), sites);
    serveProbes(kafka);
    LOG.info("broker started; the sites reach it at {}", sites.bootstrapServers());
  }

  private static void serveProbes(KafkaServer kafka) throws IOException {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral(setting("POD_IP")), HTTP_PORT), 0);
    server.createContext(
        "/readyz",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(kafka.answers() ? 200 : 503, -1);
          }
        });
    server.start();
  }

  private static String setting(String name) {
    String value = System.getenv(name);
    if (value == null || value.isBlank()) {
      throw new IllegalArgumentException(
          name + " is not set; run the broker from the site-recovery chart");
    }
    return value;
  }

  private Broker() {}
}
