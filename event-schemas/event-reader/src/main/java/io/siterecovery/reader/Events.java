package io.siterecovery.reader;

import io.siterecovery.events.EventType;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.TenantTopic;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code bin/events}: prints the events of a deployment. It also serves as an example of a
 * consumer.
 *
 * <p>It reads assigned partitions and commits no offsets. Any number of instances can therefore run
 * side by side, and each sees every event. A consumer that resumes where it stopped needs a
 * consumer group, whose name must begin with {@code dr-<deployment>.}. It must expect to read an
 * event twice, which {@code ce_id} reveals.
 */
@Command(
    name = "bin/events",
    description = {
      "Print the events of a deployment, one per line.",
      "Exits after printing the existing events, unless --follow is set."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class Events implements Callable<Integer> {

  enum From {
    BEGINNING,
    NOW
  }

  enum Output {
    TEXT,
    JSON
  }

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int FAILED = 1;

  @Parameters(
      paramLabel = "DEPLOYMENT",
      description = "Name of the deployment, without the dr- prefix.")
  private String deployment = "";

  @Option(names = "--follow", description = "Stream new events until interrupted.")
  private boolean follow;

  @Option(
      names = "--from",
      paramLabel = "beginning|now",
      description = "Start at the oldest event or the next new one. Default: beginning.")
  private From from = From.BEGINNING;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description =
          "operations (failover steps, site status), clusters (cluster state), drbd"
              + " (replication state) or poison (unreadable records). Can be repeated."
              + " Default: all except poison.")
  private List<TenantTopic> topics =
      List.of(TenantTopic.OPERATIONS, TenantTopic.CLUSTERS, TenantTopic.DRBD);

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description = "Output format. json prints one structured CloudEvent per line.")
  private Output output = Output.TEXT;

  @Option(
      names = "--beats",
      description = "Include node agent heartbeats (one record per cluster per second).")
  private boolean heartbeats;

  @ArgGroup(exclusive = false, heading = "%nKafka credentials, as an alternative to the Secret:%n")
  private ReaderCredential.@Nullable Given given;

  @Mixin private final ReaderCredential.Cluster cluster = new ReaderCredential.Cluster();
  @Spec private @Nullable CommandSpec spec;

  private final PrintStream out;
  private volatile @Nullable Consumer<String, byte[]> running;
  private volatile boolean stopping;
  private String brokers = "";

  Events(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] arguments) {
    Events events = new Events(new PrintStream(System.out, false, StandardCharsets.UTF_8));
    CountDownLatch ended = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> events.stop(ended)));
    int code = FAILED;
    try {
      code = commandLine(events).execute(arguments);
    } finally {
      ended.countDown();
    }
    // After Ctrl-C the JVM is already exiting with code 130, and System.exit would block
    // forever.
    if (!events.stopping) {
      System.exit(code);
    }
  }

  static CommandLine commandLine(Events events) {
    return new CommandLine(events)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          command.getErr().println("bin/events: " + events.reason(failure));
          return FAILED;
        });
  }

  /** Stops reading after the current line. */
  void stop(CountDownLatch ended) {
    stopping = true;
    Consumer<String, byte[]> consumer = running;
    if (consumer != null) {
      consumer.wakeup();
    }
    try {
      ended.await(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Integer call() throws Exception {
    checkArguments();
    Map<String, Object> settings =
        given == null ? cluster.credential(deployment) : given.credential();
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", false);
    settings.put("allow.auto.create.topics", false);
    settings.put("default.api.timeout.ms", 20_000);
    settings.put("enable.metrics.push", false);
    settings.put("reconnect.backoff.ms", 1_000);
    settings.put("reconnect.backoff.max.ms", 5_000);
    brokers = String.valueOf(settings.get("bootstrap.servers"));
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      running = consumer;
      List<TopicPartition> partitions = partitions(consumer);
      consumer.assign(partitions);
      switch (from) {
        case BEGINNING -> consumer.seekToBeginning(partitions);
        case NOW -> consumer.seekToEnd(partitions);
      }
      print(consumer);
    } catch (WakeupException e) {
      // Ctrl-C.
    } finally {
      out.flush();
    }
    return 0;
  }

  private void print(Consumer<String, byte[]> consumer) {
    Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
    while (!stopping && !out.checkError()) {
      // The position can pass the end offset, since compaction and retention remove records.
      if (!follow
          && ends.entrySet().stream()
              .allMatch(end -> consumer.position(end.getKey()) >= end.getValue())) {
        return;
      }
      for (ConsumerRecord<String, byte[]> record : consumer.poll(POLL)) {
        boolean later =
            record.offset()
                >= ends.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
        Event event = Event.of(record);
        if ((follow || !later)
            && (heartbeats || !event.type().equals(EventType.ROUTED_BEATS.type()))) {
          out.println(
              switch (output) {
                case TEXT -> event.line();
                case JSON -> event.json();
              });
        }
      }
      out.flush();
    }
  }

  private List<TopicPartition> partitions(Consumer<String, byte[]> consumer) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (TenantTopic topic : topics) {
      String name = topic.of(deployment);
      var found = consumer.partitionsFor(name);
      if (found == null || found.isEmpty()) {
        throw new IllegalStateException(
            "topic " + name + " does not exist; check the deployment name");
      }
      found.forEach(one -> partitions.add(new TopicPartition(name, one.partition())));
    }
    return partitions;
  }

  private void checkArguments() {
    if (!deployment.matches("[a-z0-9]([-a-z0-9]{0,58}[a-z0-9])?")) {
      throw usage("invalid deployment name: " + Event.harmless(deployment));
    }
    if (from == From.NOW && !follow) {
      throw usage("--from now prints nothing without --follow");
    }
    if (given != null && cluster.isGiven()) {
      throw usage("--kubeconfig and --bootstrap are mutually exclusive");
    }
    if (given != null && !given.isComplete()) {
      throw usage(
          "--bootstrap requires --user and --password-file, or --certificate-file and"
              + " --key-file");
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }

  /** Explains a Kafka exception to the user of the command. */
  private String reason(Exception failure) {
    String message = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    return switch (failure) {
      case SslAuthenticationException e ->
          "TLS handshake with the brokers failed: " + KafkaLogin.reason(e);
      case AuthenticationException e -> "authentication with the brokers failed: " + message;
      case AuthorizationException e ->
          "the topic does not exist, or the user is not authorized to read it: " + message;
      case TimeoutException e -> "no broker is reachable at " + brokers + ": " + message;
      case KafkaException e ->
          e.getCause() == null ? message : message + ": " + e.getCause().getMessage();
      default -> message.isEmpty() ? failure.getClass().getSimpleName() : message;
    };
  }
}
