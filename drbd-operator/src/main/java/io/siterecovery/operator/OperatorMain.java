package io.siterecovery.operator;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.okhttp.OkHttpClientFactory;
import io.siterecovery.common.RetryAfter;
import io.siterecovery.operator.core.ClusterPolicy;
import io.siterecovery.operator.core.HolderSettings;
import io.siterecovery.operator.core.MetadataSettings;
import io.siterecovery.operator.core.SyncRates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Starts the controller or the node process, with settings from the environment. */
public final class OperatorMain {

  private static final String USAGE =
      """
      Usage: drbd-operator controller|node

      Implements DRBDVolumes. The chart helm/drbd-operator runs both commands.

        controller  Create each volume's PVCs, holder pod and frontend PV
                      HOLDER_IMAGE           Image of the holder pods
                      HOLDER_PULL_SECRETS    Their pull Secrets, separated by commas
                      HOLDER_PRIORITY_CLASS  Their priority class
                      METADATA_SIZE          Least size of a metadata PVC (default: 1Gi)
                      METADATA_CLASS         Its storage class (default: the disk's)
                      FIRST_PORT, LAST_PORT  Ports for DRBD (default: 7000, 7999)
        node        Run DRBD on this node; needs root
                      NODE_NAME              Name of this node
                      NODE_ADDRESS           IP address for replication
                      REPLICATION_INTERFACE  Use this interface's address instead
                      KUBELET_DIR            Default: /var/lib/kubelet
                      MIN_SYNC_RATE          MiB/s for a disk in use (default: 20)
                      MAX_SYNC_RATE          MiB/s for an idle disk (default: 100)

      Both commands serve /metrics on METRICS_PORT (default: 0, which is off).
      """;

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A watch is opened again if a ping is still unanswered when the next one is due. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(15);

  /** Creating the metadata of a large disk, or a peer's timeout, takes the longest. */
  private static final Duration MAX_COMMAND = Duration.ofMinutes(2);

  private static final int FIRST_PORT = 7000;
  private static final int LAST_PORT = 7999;
  private static final int MAX_PORT = 65535;

  public static void main(String[] arguments) {
    String command = arguments.length == 1 ? arguments[0] : "";
    try {
      switch (command) {
        case "controller" -> {
          ClusterPolicy policy = clusterPolicy(System.getenv());
          Optional<InetSocketAddress> metrics = metricsAddress(System.getenv());
          Controller controller = Controller.start(client(), policy, INTERVAL);
          metrics.ifPresent(address -> MetricsServer.start(address, controller.failures()));
          runUntilStopped(command, controller);
        }
        case "node" -> {
          NodeDaemon.Settings settings = nodeSettings(System.getenv());
          Optional<InetSocketAddress> metrics = metricsAddress(System.getenv());
          NodeDaemon daemon = NodeDaemon.start(client(), new LocalCommands(MAX_COMMAND), settings);
          metrics.ifPresent(address -> MetricsServer.start(address, daemon.failures()));
          runUntilStopped(command, daemon);
        }
        case "--help", "-h" -> System.out.print(USAGE);
        default -> {
          System.err.print(USAGE);
          System.exit(2);
        }
      }
    } catch (IllegalArgumentException e) {
      System.err.println("drbd-operator: " + e.getMessage());
      System.exit(2);
    }
  }

  static ClusterPolicy clusterPolicy(Map<String, String> environment) {
    int first = port(environment, "FIRST_PORT", FIRST_PORT);
    int last = port(environment, "LAST_PORT", LAST_PORT);
    if (first > last) {
      throw new IllegalArgumentException("FIRST_PORT is above LAST_PORT; swap them");
    }
    var holder =
        new HolderSettings(
            required(environment, "HOLDER_IMAGE"),
            Stream.of(environment.getOrDefault("HOLDER_PULL_SECRETS", "").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList(),
            environment.getOrDefault("HOLDER_PRIORITY_CLASS", ""));
    var metadata =
        new MetadataSettings(
            metadataBytes(environment), environment.getOrDefault("METADATA_CLASS", ""));
    return new ClusterPolicy(holder, metadata, first, last);
  }

  /** Off by default, because the node process is privileged and uses the host's network. */
  static Optional<InetSocketAddress> metricsAddress(Map<String, String> environment) {
    String value = environment.getOrDefault("METRICS_PORT", "0");
    if (!value.matches("\\d{1,5}") || Integer.parseInt(value) > MAX_PORT) {
      throw new IllegalArgumentException(
          "METRICS_PORT is %s; set it to a port, or to 0 for no metrics".formatted(value));
    }
    int port = Integer.parseInt(value);
    return port == 0 ? Optional.empty() : Optional.of(new InetSocketAddress(port));
  }

  private static long metadataBytes(Map<String, String> environment) {
    String size = environment.get("METADATA_SIZE");
    if (size == null) {
      return MetadataSettings.DEFAULT.minBytes();
    }
    if (!size.matches("\\d{1,6}[MG]i")) {
      throw new IllegalArgumentException(
          "METADATA_SIZE is %s; set it to a size such as 64Mi or 4Gi".formatted(size));
    }
    return Quantity.getAmountInBytes(new Quantity(size)).longValue();
  }

  static NodeDaemon.Settings nodeSettings(Map<String, String> environment) {
    String nic = environment.getOrDefault("REPLICATION_INTERFACE", "");
    return new NodeDaemon.Settings(
        required(environment, "NODE_NAME"),
        nic.isEmpty() ? required(environment, "NODE_ADDRESS") : addressOf(nic),
        environment.getOrDefault("KUBELET_DIR", "/var/lib/kubelet"),
        syncRates(environment),
        INTERVAL);
  }

  private static SyncRates syncRates(Map<String, String> environment) {
    int min = rate(environment, "MIN_SYNC_RATE", SyncRates.DEFAULT.min());
    int max = rate(environment, "MAX_SYNC_RATE", SyncRates.DEFAULT.max());
    if (min > max) {
      throw new IllegalArgumentException("MIN_SYNC_RATE is above MAX_SYNC_RATE; lower it");
    }
    return new SyncRates(min, max);
  }

  private static int rate(Map<String, String> environment, String name, int otherwise) {
    String value = environment.getOrDefault(name, Integer.toString(otherwise));
    if (!value.matches("[1-9]\\d{0,3}") || Integer.parseInt(value) > SyncRates.LIMIT) {
      throw new IllegalArgumentException(
          "%s is %s; set it to a number of MiB/s from 1 to %d"
              .formatted(name, value, SyncRates.LIMIT));
    }
    return Integer.parseInt(value);
  }

  /** The same address at each start, also if the interface has several. */
  private static String addressOf(String nic) {
    try {
      return Stream.ofNullable(NetworkInterface.getByName(nic))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address.getAddress().length == 4)
          .map(InetAddress::getHostAddress)
          .min(Comparator.naturalOrder())
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "this node has no interface %s with an IPv4 address; correct REPLICATION_INTERFACE"
                      .formatted(nic)));
    } catch (SocketException e) {
      throw new IllegalArgumentException("cannot read interface " + nic + ": " + e, e);
    }
  }

  private static int port(Map<String, String> environment, String name, int otherwise) {
    String value = environment.getOrDefault(name, Integer.toString(otherwise));
    if (!value.matches("7\\d{3}")) {
      throw new IllegalArgumentException(
          "%s is %s; set it to a port from %d to %d".formatted(name, value, FIRST_PORT, LAST_PORT));
    }
    return Integer.parseInt(value);
  }

  private static String required(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(name + " is not set; see drbd-operator --help");
    }
    return value;
  }

  private static KubernetesClient client() {
    return client(new ConfigBuilder().build(), PING_INTERVAL);
  }

  /**
   * OkHttp pings each watch. The JDK's client does not, so it would take up to ten minutes to
   * notice an API server that has lost power.
   */
  static KubernetesClient client(Config config, Duration pingInterval) {
    config.setWebsocketPingInterval(pingInterval.toMillis());
    return new KubernetesClientBuilder()
        .withHttpClientFactory(new OkHttpClientFactory())
        .withHttpClientBuilderConsumer(
            http -> http.addOrReplaceInterceptor("retry-after", new Pause()))
        .withConfig(config)
        .build();
  }

  /** fabric8 7.9 reads Retry-After, but then retries after its own backoff. */
  private static final class Pause implements Interceptor {
    @Override
    public CompletableFuture<Boolean> afterFailure(
        BasicBuilder builder, HttpResponse<?> response, RequestTags tags) {
      return RetryAfter.elapsed(RetryAfter.of(response.code(), response.header("Retry-After")))
          .thenApply(_ -> false);
    }
  }

  /** The process needs no orderly stop: it continues from any point when it starts again. */
  private static void runUntilStopped(String command, AutoCloseable running) {
    LoggerFactory.getLogger(running.getClass())
        .atInfo()
        .addKeyValue("command", command)
        .log("started");
    try {
      Thread.currentThread().join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private OperatorMain() {}
}
