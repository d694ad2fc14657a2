package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.SiteIds;
import io.siterecovery.events.Topics;
import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.StoredObject;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The state of a deployment that was protected and is idle: its objects on three clusters, and the
 * agents' reports on its disks. Copies of it differ in names and uids only.
 */
public final class SettledDeployment {

  /**
   * Placeholders in its texts for parts that differ between copies. They occur nowhere else in
   * JSON.
   */
  private static final String NAME = "\u0001";

  private static final String UID_END = "\u0002";
  private static final Map<Role, String> KUBE_SYSTEM =
      Map.of(Role.PRIMARY, "\u0003", Role.DR, "\u0004", Role.QUORUM, "\u0005");
  private static final Map<Role, String> SITE_ID =
      Map.of(Role.PRIMARY, "\u000e", Role.DR, "\u000f", Role.QUORUM, "\u0010");
  private static final Map<Role, String> KUBECONFIG =
      Map.of(Role.PRIMARY, "\u0006", Role.DR, "\u0007");

  private static final int UID_LENGTH = 36;
  private static final int UID_KEPT = 28;

  /** A record of a site's topic. */
  record SiteRecord(String key, String value, List<Header> headers) {}

  /**
   * The parts that differ in a copy.
   *
   * @param number above 0, different in each copy
   * @param kubeSystem uids of its clusters' kube-system namespaces
   * @param kubeconfigs in Base64
   */
  record Copy(
      String name, int number, Map<Role, String> kubeSystem, Map<Role, String> kubeconfigs) {

    private String text(String template) {
      String text =
          template.replace(NAME, name).replace(UID_END, String.format(Locale.ROOT, "%08x", number));
      for (var site : kubeSystem.entrySet()) {
        text = text.replace(KUBE_SYSTEM.getOrDefault(site.getKey(), ""), site.getValue());
        String siteId = site.getValue().substring(0, SiteIds.LENGTH);
        text = text.replace(SITE_ID.getOrDefault(site.getKey(), ""), siteId);
      }
      for (var site : kubeconfigs.entrySet()) {
        text = text.replace(KUBECONFIG.getOrDefault(site.getKey(), ""), site.getValue());
      }
      return text;
    }

    StoredObject of(StoredObject template) {
      return new StoredObject(template.resource(), text(template.json()));
    }

    SiteRecord of(SiteRecord template) {
      return new SiteRecord(text(template.key()), text(template.value()), template.headers());
    }
  }

  private final Map<Role, List<StoredObject>> shared = new EnumMap<>(Role.class);
  private final Map<Role, List<StoredObject>> own = new EnumMap<>(Role.class);
  private final Map<Role, List<SiteRecord>> states = new EnumMap<>(Role.class);
  private final Map<Role, List<SiteRecord>> heartbeats = new EnumMap<>(Role.class);

  private SettledDeployment() {}

  /**
   * @param world in which nothing changes any more
   * @param deployment the only one there; no other text contains its name
   */
  public static SettledDeployment of(EmbeddedWorld world, String deployment) {
    SettledDeployment original = new SettledDeployment();
    Map<String, String> marks = new LinkedHashMap<>();
    for (Role role : Role.values()) {
      String uid = world.apiServer(role.cluster()).kubeSystemUid();
      marks.put(uid, KUBE_SYSTEM.getOrDefault(role, ""));
      marks.put(uid.substring(0, SiteIds.LENGTH), SITE_ID.getOrDefault(role, ""));
    }
    for (Role role : Role.values()) {
      marks.putAll(uids(world.apiServer(role.cluster()), deployment));
    }
    for (Role role : Role.values()) {
      original.keep(role, world.apiServer(role.cluster()).objects(), deployment, marks);
    }
    for (Role role : List.of(Role.PRIMARY, Role.DR)) {
      String uid = world.apiServer(role.cluster()).kubeSystemUid();
      String topic = Topics.siteDrbd(uid.substring(0, SiteIds.LENGTH));
      original.listen(role, lastRecords(world.kafka(), topic), deployment, marks);
    }
    return original;
  }

  /** Objects that every cluster has. */
  List<StoredObject> shared(Role role) {
    return shared.getOrDefault(role, List.of());
  }

  List<StoredObject> own(Role role) {
    return own.getOrDefault(role, List.of());
  }

  /** The agents' reports on its disks. */
  List<SiteRecord> states(Role role) {
    return states.getOrDefault(role, List.of());
  }

  /** The agents' heartbeats. */
  List<SiteRecord> heartbeats(Role role) {
    return heartbeats.getOrDefault(role, List.of());
  }

  private static Map<String, String> uids(KubernetesApiServer server, String deployment) {
    Map<String, String> marks = new HashMap<>();
    for (StoredObject object : server.objects()) {
      if (object.json().contains(deployment)) {
        String uid = tree(object).at("/metadata/uid").asText();
        if (uid.length() == UID_LENGTH) {
          marks.put(uid, uid.substring(0, UID_KEPT) + UID_END);
        }
      }
    }
    return marks;
  }

  private void keep(
      Role role, List<StoredObject> objects, String deployment, Map<String, String> marks) {
    List<StoredObject> everybodys = new ArrayList<>();
    List<StoredObject> its = new ArrayList<>();
    for (StoredObject object : objects) {
      if (object.resource().startsWith("events")) {
        continue;
      }
      JsonNode tree = tree(object);
      String name = tree.at("/metadata/name").asText();
      String text = marked(object.json(), deployment, marks);
      for (Role site : KUBECONFIG.keySet()) {
        if (name.equals(site.word() + "-kubeconfig")) {
          String content = tree.at("/data/kubeconfig").asText();
          text = text.replace(content, KUBECONFIG.getOrDefault(site, ""));
        }
      }
      if (text.equals(object.json())) {
        everybodys.add(object);
        continue;
      }
      if (name.equals("kube-system")) {
        // Each cluster has an object of its own.
        continue;
      }
      boolean clusterWide = tree.at("/metadata/namespace").isMissingNode();
      if (clusterWide && marked(name, deployment, marks).equals(name)) {
        // Two copies on one cluster need different names.
        text = text.replace("\"name\":\"" + name + "\"", "\"name\":\"" + name + NAME + "\"");
      }
      its.add(new StoredObject(object.resource(), text));
    }
    shared.put(role, everybodys);
    own.put(role, its);
  }

  private void listen(
      Role role,
      List<ConsumerRecord<String, byte[]>> records,
      String deployment,
      Map<String, String> marks) {
    List<SiteRecord> ofDisks = new ArrayList<>();
    List<SiteRecord> ofAgents = new ArrayList<>();
    for (ConsumerRecord<String, byte[]> record : records) {
      SiteRecord word =
          new SiteRecord(
              marked(record.key(), deployment, marks),
              marked(new String(record.value(), StandardCharsets.UTF_8), deployment, marks),
              List.of(record.headers().toArray()));
      (record.key().contains("/") ? ofDisks : ofAgents).add(word);
    }
    states.put(role, ofDisks);
    heartbeats.put(role, ofAgents);
  }

  private static String marked(String text, String deployment, Map<String, String> marks) {
    String marked = text.replace(deployment, NAME);
    for (var mark : marks.entrySet()) {
      marked = marked.replace(mark.getKey(), mark.getValue());
    }
    return marked;
  }

  private static JsonNode tree(StoredObject object) {
    return Json.reread(object.json().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the last record of each key, in order. */
  private static List<ConsumerRecord<String, byte[]>> lastRecords(
      EmbeddedKafka kafka, String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    Map<String, ConsumerRecord<String, byte[]>> last = new LinkedHashMap<>();
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(
            Map.copyOf(kafka.adminProperties()),
            new StringDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(Set.of(partition));
      consumer.seekToBeginning(Set.of(partition));
      long end = consumer.endOffsets(Set.of(partition)).getOrDefault(partition, 0L);
      while (consumer.position(partition) < end) {
        for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(200))) {
          last.remove(record.key());
          if (record.value() != null) {
            last.put(record.key(), record);
          }
        }
      }
    }
    return List.copyOf(last.values());
  }
}
