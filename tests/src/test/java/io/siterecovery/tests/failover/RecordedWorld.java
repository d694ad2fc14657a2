package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.StoredObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The objects and records of a deployment's control plane, as files with a JSON object on each
 * line. Secrets and the objects of the simulated controllers are left out.
 */
final class RecordedWorld {

  private static final String VMS = "virtualmachines.kubevirt.io";
  private static final Set<String> KEPT =
      Set.of(
          "namespaces",
          VMS,
          "persistentvolumeclaims",
          "persistentvolumes",
          "validatingadmissionpolicies.admissionregistration.k8s.io",
          "validatingadmissionpolicybindings.admissionregistration.k8s.io");
  private static final List<String> OURS =
      List.of("." + FailoverWorld.CANONICAL, "." + FailoverWorld.ALIAS);
  private static final List<String> CLUSTERS = List.of("cluster1", "cluster2", "cluster3");
  private static final List<String> FILES = List.of("cluster1", "cluster2", "cluster3", "topics");
  private static final Pattern TIME =
      Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]+)?Z");

  /** Versions and offsets. They are lower in a new world, so recorded ones would count as later. */
  private static final Pattern COUNT =
      Pattern.compile("(\"(?:offset|acknowledgedOffset|resourceVersion)\":\"?)[0-9]+");

  private static final String DEPLOYMENT = "prod";
  private static final String NAMESPACE = "production";
  private static final List<String> TOPICS =
      List.of(Topics.clusters(DEPLOYMENT), Topics.drbd(DEPLOYMENT), Topics.operations(DEPLOYMENT));

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * @param vms to record with their disks; facts about others are left out
   */
  static void record(FailoverWorld in, Path folder, List<String> vms) throws IOException {
    Files.createDirectories(folder);
    List<String> others = new ArrayList<>();
    for (StoredObject claim : in.world.apiServer("cluster1").objects()) {
      JsonNode metadata = JSON.readTree(claim.json()).path("metadata");
      String vm = metadata.path("name").asText().replaceAll("-disk$", "");
      if (claim.resource().equals("persistentvolumeclaims") && !vms.contains(vm)) {
        others.add(vm);
        others.add(metadata.path("uid").asText());
      }
    }
    for (String cluster : CLUSTERS) {
      write(
          folder.resolve(cluster + ".jsonl"),
          in.world.apiServer(cluster).objects().stream()
              .filter(RecordedWorld::isKept)
              .map(RecordedWorld::line)
              .toList(),
          others);
    }
    write(folder.resolve("topics.jsonl"), lastRecords(in), others);
  }

  private static void write(Path file, List<ObjectNode> lines, List<String> others)
      throws IOException {
    Files.write(
        file,
        lines.stream()
            .filter(line -> isZone(line) || others.stream().noneMatch(line.toString()::contains))
            .map(ObjectNode::toString)
            .toList());
  }

  /**
   * A zone's status names the VMs that are in no group, which does not make it a fact about them.
   */
  private static boolean isZone(ObjectNode line) {
    return line.path("resource").asText().startsWith("protectionzones.")
        || line.path("key").asText().startsWith("quorum/ProtectionZone.");
  }

  private static boolean isKept(StoredObject object) {
    return KEPT.contains(object.resource())
        || OURS.stream().anyMatch(object.resource()::endsWith)
        || object.json().contains("\"name\":\"" + ApiGroups.FENCE + "\"");
  }

  private static ObjectNode line(StoredObject stored) {
    ObjectNode line = JSON.createObjectNode().put("resource", stored.resource());
    ObjectNode object = line.set("object", tree(stored.json()));
    ((ObjectNode) object.at("/object/metadata")).remove("managedFields");
    return line;
  }

  /** The last record of each key, as after compaction. */
  private static List<ObjectNode> lastRecords(FailoverWorld in) {
    Map<String, ObjectNode> last = new LinkedHashMap<>();
    for (ConsumerRecord<String, String> read : read(in)) {
      String key =
          read.topic().equals(Topics.operations(DEPLOYMENT))
              ? String.valueOf(read.offset())
              : read.key();
      last.remove(read.topic() + " " + key);
      if (read.value() == null) {
        continue;
      }
      ObjectNode line = JSON.createObjectNode().put("topic", read.topic());
      line.put("key", read.key());
      ObjectNode headers = line.putObject("headers");
      read.headers()
          .forEach(header ->
              headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
      line.set("value", tree(read.value()));
      last.put(read.topic() + " " + key, line);
    }
    return List.copyOf(last.values());
  }

  private static JsonNode tree(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Loads the recording into a world with the same VMs, while no control plane runs there. Objects
   * that the world has itself, such as disks, stay. Recorded uids, times and versions are replaced
   * by those of this world.
   */
  static void load(FailoverWorld in, Path folder, List<String> vms) throws IOException {
    Map<String, List<String>> lines = new LinkedHashMap<>();
    for (String file : FILES) {
      lines.put(file, Files.readAllLines(folder.resolve(file + ".jsonl")));
    }
    inTime(lines);
    // Names of volumes contain the uids of claims, so volumes are matched in the second pass.
    for (int turn = 0; turn < 2; turn++) {
      Map<String, String> here = new HashMap<>();
      for (String cluster : CLUSTERS) {
        collectUids(in.world.apiServer(cluster), of(lines, cluster), here);
      }
      here.forEach((old, now) -> replace(lines, old, now));
    }
    vms.forEach(vm -> in.primary.ok("delete", "vm", vm, "-n", NAMESPACE, "--wait=false"));
    await()
        .atMost(FailoverWorld.TIMEOUT)
        .until(() -> vms.stream().allMatch(vm -> phase(in.primary, NAMESPACE, vm).isEmpty()));
    for (String cluster : CLUSTERS) {
      put(in.world.apiServer(cluster), of(lines, cluster));
    }
    write(in, of(lines, "topics"));
  }

  private static List<String> of(Map<String, List<String>> lines, String file) {
    return lines.getOrDefault(file, List.of());
  }

  /**
   * Shifts all times, so that the last recorded event has just happened and deadlines are as far
   * away as they were.
   */
  private static void inTime(Map<String, List<String>> lines) {
    Instant last =
        of(lines, "topics").stream()
            .map(line -> tree(line).at("/headers/ce_time").asText())
            .map(Instant::parse)
            .max(Comparator.naturalOrder())
            .orElseThrow();
    Duration since = Duration.between(last, Instant.now());
    UnaryOperator<String> later = time -> Instant.parse(time).plus(since).toString();
    lines.replaceAll((_, all) ->
        all.stream()
            .map(TIME::matcher)
            .map(found -> found.replaceAll(t -> later.apply(t.group())))
            .map(line -> COUNT.matcher(line).replaceAll("$10"))
            .toList());
  }

  private static void collectUids(
      KubernetesApiServer server, List<String> recorded, Map<String, String> here) {
    Map<String, String> present = new HashMap<>();
    server.objects().forEach(object -> present.put(name(object), uid(tree(object.json()))));
    for (String line : recorded) {
      StoredObject object = stored(line);
      String now = present.get(name(object));
      if (now != null && !object.resource().equals(VMS)) {
        here.put(uid(tree(object.json())), now);
      }
    }
  }

  private static void replace(Map<String, List<String>> lines, String old, String now) {
    lines.replaceAll((_, all) ->
        all.stream()
            .map(line -> line.replace(old, now))
            .map(line -> line.replace(siteId(old), siteId(now)))
            .toList());
  }

  /** The site ID of a cluster. */
  private static String siteId(String uid) {
    return uid.substring(0, 12);
  }

  private static void put(KubernetesApiServer server, List<String> lines) {
    Set<String> present =
        server.objects().stream().map(RecordedWorld::name).collect(Collectors.toSet());
    // VMs last: they start at once, and need their disks.
    lines.stream()
        .map(RecordedWorld::stored)
        .filter(object -> !present.contains(name(object)))
        .sorted(Comparator.comparing(object -> object.resource().equals(VMS)))
        .forEach(server::put);
  }

  private static StoredObject stored(String line) {
    JsonNode object = tree(line);
    return new StoredObject(object.path("resource").asText(), object.path("object").toString());
  }

  private static String name(StoredObject object) {
    JsonNode metadata = tree(object.json()).path("metadata");
    return object.resource()
        + " "
        + metadata.path("namespace").asText()
        + "/"
        + metadata.path("name").asText();
  }

  private static String uid(JsonNode object) {
    return object.at("/metadata/uid").asText();
  }

  private static void write(FailoverWorld in, List<String> lines) {
    Map<String, Object> settings = new HashMap<>(in.world.kafka().adminProperties());
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String line : lines) {
        JsonNode read = tree(line);
        ProducerRecord<String, String> one =
            new ProducerRecord<>(
                read.path("topic").asText(),
                read.path("key").asText(),
                read.path("value").toString());
        read.path("headers")
            .properties()
            .forEach(header ->
                one.headers()
                    .add(
                        header.getKey(),
                        header.getValue().asText().getBytes(StandardCharsets.UTF_8)));
        var _ = producer.send(one);
      }
    }
  }

  private static List<ConsumerRecord<String, String>> read(FailoverWorld in) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    Map<String, Object> settings = new HashMap<>(in.world.kafka().adminProperties());
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          TOPICS.stream().map(topic -> new TopicPartition(topic, 0)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.getOrDefault(p, 0L))) {
        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
      }
    }
    return records;
  }

  private RecordedWorld() {}
}
