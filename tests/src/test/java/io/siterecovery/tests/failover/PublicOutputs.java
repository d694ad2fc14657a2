package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Searches everything that users and programs can read of a world for secrets. */
final class PublicOutputs {

  static final List<String> CLUSTERS = List.of("cluster1", "cluster2", "cluster3");

  /** Credentials in YAML, in JSON, and in JSON inside a JSON text. */
  private static final Pattern CREDENTIAL =
      Pattern.compile("(client-key-data|token)\\\\*\"?: *\\\\*\"?([\\w+/=.-]+)");

  private static final String SECRETS = "secrets";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final EmbeddedWorld world;

  /** The secrets as plain text and as Base64. */
  private final Set<String> searched = new TreeSet<>();

  private final Set<String> found = new TreeSet<>();

  private PublicOutputs(EmbeddedWorld world, Set<String> secrets) {
    this.world = world;
    for (String secret : secrets) {
      searched.add(secret);
      searched.add(encoded(secret));
    }
  }

  /**
   * @param answers further outputs by their source
   * @return the places that show one of the secrets
   */
  static Set<String> thatShow(Set<String> secrets, EmbeddedWorld world, List<String> answers)
      throws Exception {
    PublicOutputs outlets = new PublicOutputs(world, secrets);
    outlets.logs();
    outlets.endpoints(world.controlPlane());
    outlets.endpoints(world.tenantManager());
    outlets.objects();
    outlets.topics();
    answers.forEach(result -> outlets.look("an answer of the API", result));
    return outlets.found;
  }

  /** Every credential that was ever in a Secret of the quorum cluster. */
  static Set<String> secrets(EmbeddedWorld world) {
    Set<String> secrets = new TreeSet<>();
    for (HistoryEntry entry : world.apiServer("cluster3").history()) {
      if (entry.resource().equals(SECRETS)) {
        JsonNode data = entry.object().path("data");
        if (data.has("password")) {
          secrets.add(decoded(data.path("password").asText()));
        }
        credentials(decoded(data.path("kubeconfig").asText()), secrets);
        // In JSON, a secret is one text with escaped line breaks.
        credentials(decoded(data.path("order").asText()).replace("\\n", "\n"), secrets);
      }
    }
    return secrets;
  }

  private static void credentials(String kubeconfig, Set<String> into) {
    Matcher found = CREDENTIAL.matcher(kubeconfig);
    while (found.find()) {
      String value = found.group(2);
      into.add(value);
      if (found.group(1).equals("client-key-data")) {
        into.add(decoded(value).lines().skip(1).findFirst().orElseThrow());
      }
    }
  }

  private void look(String location, String text) {
    if (!found.contains(location) && searched.stream().anyMatch(text::contains)) {
      found.add(location);
    }
  }

  private void logs() throws IOException {
    Path folder = Objects.requireNonNull(world.kubeconfig("cluster3").getParent());
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".log")).toList()) {
        look(file.getFileName().toString(), Files.readString(file));
      }
    }
  }

  private void endpoints(ServiceProcess process) throws IOException, InterruptedException {
    for (String path : List.of("/metrics", "/readyz", "/healthz")) {
      look(process.log().getFileName() + "'s " + path, scrape(process, path));
    }
  }

  static String scrape(ServiceProcess process, String path)
      throws IOException, InterruptedException {
    return scrape(path.equals("/metrics") ? process.metricsPort() : process.port(), path);
  }

  static String scrape(int port, String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
  }

  /**
   * Searches the present and all earlier versions of the objects: statuses, events and annotations.
   */
  private void objects() {
    for (String cluster : CLUSTERS) {
      for (HistoryEntry entry : world.apiServer(cluster).history()) {
        look(cluster + " " + entry.resource(), entry.object().toString());
      }
    }
  }

  private void topics() throws Exception {
    List<String> topics =
        new ArrayList<>(world.kafka().admin().listTopics().names().get(20, TimeUnit.SECONDS));
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            new java.util.HashMap<>(world.kafka().adminProperties()),
            new StringDeserializer(),
            new StringDeserializer())) {
      List<TopicPartition> partitions =
          topics.stream()
              .flatMap(topic -> consumer.partitionsFor(topic).stream())
              .map(one -> new TopicPartition(one.topic(), one.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var ends = consumer.endOffsets(partitions);
      while (ends.entrySet().stream().anyMatch(e -> consumer.position(e.getKey()) < e.getValue())) {
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(record -> {
              String location = "topic " + record.topic();
              look(location, String.valueOf(record.key()));
              look(location, String.valueOf(record.value()));
              record.headers().forEach(header -> look(location, text(header.value())));
            });
      }
    }
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
  }

  private static String encoded(String text) {
    return Base64.getEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String decoded(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }
}
