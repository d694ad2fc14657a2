package io.siterecovery.tests.bench;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The work of the control plane, since it started or between two readings. Unlike times, the counts
 * can be compared between machines.
 *
 * @param apiCalls by verb and resource
 * @param records by the suffix of the topic that the control plane wrote them to
 */
record Work(
    Duration cpu,
    Map<String, Long> apiCalls,
    Map<String, Long> records,
    long reconciles,
    long allocatedBytes) {

  private static final String CONTROL_PLANE_USERS = "site-recovery";
  private static final String DEPLOYMENT_TOPICS = "dr-";

  static Work read(EmbeddedWorld world) {
    List<String> metrics = metrics(world.controlPlane().port());
    return new Work(
        new JavaProcess(world.controlPlanePid()).cpu(),
        apiCalls(world),
        records(world.kafka().admin()),
        sum(metrics, "site_recovery_reconciles_total.*"),
        sum(metrics, "site_recovery_allocated_bytes_total.*"));
  }

  Work since(Work earlier) {
    return new Work(
        cpu.minus(earlier.cpu),
        difference(apiCalls, earlier.apiCalls),
        difference(records, earlier.records),
        reconciles - earlier.reconciles,
        allocatedBytes - earlier.allocatedBytes);
  }

  /** Prints the work for each of so many units, and returns the totals for the line of JSON. */
  Map<String, Double> print(String title, double units) {
    Map<String, Double> totals = new LinkedHashMap<>();
    System.out.println(title);
    totals.put("cpuMs", line("CPU time, ms", cpu.toMillis() / units));
    totals.put("allocatedKiB", line("allocated, KiB", allocatedBytes / 1024.0 / units));
    totals.put("reconciles", line("reconciles", reconciles / units));
    totals.put("kafkaRecords", lines("Kafka records", records, units));
    totals.put("apiCalls", lines("API calls", apiCalls, units));
    return totals;
  }

  private static double lines(String name, Map<String, Long> counts, double units) {
    double total = line(name, counts.values().stream().mapToLong(Long::longValue).sum() / units);
    counts.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .forEach(count -> line("  " + count.getKey(), count.getValue() / units));
    return total;
  }

  private static double line(String name, double value) {
    System.out.printf(Locale.ROOT, "%12.3f  %s%n", value, name);
    return Figures.rounded(value);
  }

  private static Map<String, Long> difference(Map<String, Long> now, Map<String, Long> earlier) {
    Map<String, Long> added = new TreeMap<>(now);
    added.replaceAll((key, count) -> count - earlier.getOrDefault(key, 0L));
    added.values().removeIf(count -> count == 0);
    return added;
  }

  private static Map<String, Long> apiCalls(EmbeddedWorld world) {
    return Stream.of(Fleet.PRIMARY, Fleet.DR, Fleet.QUORUM)
        .flatMap(cluster -> world.apiServer(cluster).requestCounts().all().entrySet().stream())
        .filter(count -> count.getKey().user().contains(CONTROL_PLANE_USERS))
        .collect(Collectors.toMap(count -> count.getKey().what(), Map.Entry::getValue, Long::sum));
  }

  /** Each topic of a deployment has one partition, whose end offset counts its records. */
  private static Map<String, Long> records(Admin kafka) {
    Map<TopicPartition, OffsetSpec> ends =
        kafka.listTopics().names().toCompletionStage().toCompletableFuture().join().stream()
            .filter(topic -> topic.startsWith(DEPLOYMENT_TOPICS))
            .collect(
                Collectors.toMap(topic -> new TopicPartition(topic, 0), _ -> OffsetSpec.latest()));
    return kafka
        .listOffsets(ends)
        .all()
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .entrySet()
        .stream()
        .collect(
            Collectors.toMap(
                end -> end.getKey().topic().replaceFirst(".*\\.", "to the topics *."),
                end -> end.getValue().offset(),
                Long::sum));
  }

  private static List<String> metrics(int port) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics")).build();
    try (HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      return client.sendAsync(request, BodyHandlers.ofString()).join().body().lines().toList();
    }
  }

  private static long sum(List<String> metrics, String series) {
    double[] values =
        metrics.stream()
            .filter(line -> line.matches(series))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
            .toArray();
    if (values.length == 0) {
      throw new IllegalStateException("the control plane has no metric " + series);
    }
    return Math.round(Arrays.stream(values).sum());
  }
}
