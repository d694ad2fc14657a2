package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Records everything that would alarm a user, however briefly. It reads every status that was
 * written from the history of the API servers, and samples the metrics far more often than
 * Prometheus does. An alert's condition counts even if it ends before the alert would fire.
 */
final class QuietEstate implements AutoCloseable {

  /** The series that the critical alerts select, and that of a group that fails validation. */
  private static final Pattern ALARM =
      Pattern.compile(
          "(?m)^site_recovery_(findings\\{.*severity=\"Critical\"|site_status\\{.*status=\"SiteDown\""
              + "|groups\\{.*state=\"Failed\"|node_down_vms|credential_rejected|runs_waiting).* [1-9][0-9.]*$");

  private final EmbeddedWorld world;
  private final NavigableMap<Long, String> steps = new ConcurrentSkipListMap<>();
  private final ConcurrentHashMap<String, Long> protectedSince = new ConcurrentHashMap<>();
  private final List<ServiceProcess> instances = new CopyOnWriteArrayList<>();
  private final Set<String> sampledSteps = ConcurrentHashMap.newKeySet();
  private final Set<String> alarms = new ConcurrentSkipListSet<>();
  private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

  QuietEstate(EmbeddedWorld world) {
    this.world = world;
    scrape(world.controlPlane());
    var _ = sampler.scheduleWithFixedDelay(this::sample, 0, 500, TimeUnit.MILLISECONDS);
  }

  /** Everything from now on is recorded under this name. */
  void begin(String step) {
    steps.put(System.nanoTime(), step);
  }

  /** From now on, the VM of this group must run and stay protected. */
  void expectProtected(String vm) {
    protectedSince.put(vm, System.nanoTime());
  }

  void scrape(ServiceProcess instance) {
    instances.add(instance);
  }

  /** Records the red lines of what pgctl has printed. */
  void read(String output) {
    output
        .lines()
        .filter(line -> line.contains("✗"))
        .forEach(line -> alarm(System.nanoTime(), line));
  }

  void assertThatNothingAlarmed() {
    int statuses = 0;
    for (String cluster : List.of("cluster1", "cluster2", "cluster3")) {
      for (HistoryEntry write : world.apiServer(cluster).history()) {
        if (write.nanoTime() > steps.firstKey()
            && write.resource().matches("protection(groups|zones)\\..*")) {
          inspect(write, cluster.equals("cluster1"));
          statuses++;
        }
      }
    }
    assertThat(alarms).isEmpty();
    assertThat(statuses).as("recorded statuses").isGreaterThan(steps.size());
    assertThat(sampledSteps).as("steps with metrics").containsAll(steps.values());
  }

  private void inspect(HistoryEntry write, boolean isAtActiveSite) {
    long at = write.nanoTime();
    JsonNode object = write.object();
    JsonNode status = object.path("status");
    for (JsonNode finding : status.path("findings")) {
      String reason = finding.path("reason").asText();
      if (finding.path("severity").asText().equals("Critical")
          || (reason.equals("Unprotected")
              && finding.path("subjects").findValuesAsText("name").stream()
                  .anyMatch(vm -> mustBeProtected(vm, at)))) {
        alarm(
            at,
            "%s: %s %s"
                .formatted(reason, finding.path("message").asText(), finding.path("details")));
      }
    }
    if (status.path("state").asText().equals("Failed")) {
      alarm(
          at,
          write.name() + " is Failed: " + condition(status, "ValidationFailed").path("message"));
    }
    for (String vm : object.at("/spec/virtualMachines").findValuesAsText("name")) {
      if (isAtActiveSite && mustBeProtected(vm, at)) {
        if (!status.path("virtualMachines").findValuesAsText("name").contains(vm)
            || status.path("unprotected").findValuesAsText("name").contains(vm)) {
          alarm(at, vm + " is not protected: " + status.path("unprotected"));
        }
        JsonNode emergency = condition(status, "ReadyForEmergency");
        if (emergency.path("reason").asText().equals("NotRecoverable") && isComplete(object, at)) {
          alarm(at, write.name() + " cannot be recovered: " + emergency.path("message"));
        }
      }
    }
  }

  /** A VM that has just joined a group cannot be recovered until it has been synced. */
  private boolean isComplete(JsonNode group, long at) {
    return group.at("/spec/virtualMachines").findValuesAsText("name").stream()
        .allMatch(vm -> mustBeProtected(vm, at));
  }

  private boolean mustBeProtected(String vm, long at) {
    return protectedSince.getOrDefault(vm, Long.MAX_VALUE) < at;
  }

  private static JsonNode condition(JsonNode status, String type) {
    return status
        .path("conditions")
        .valueStream()
        .filter(one -> one.path("type").asText().equals(type))
        .findFirst()
        .orElse(status.path(type));
  }

  private void sample() {
    for (ServiceProcess instance : steps.isEmpty() ? List.<ServiceProcess>of() : instances) {
      try (InputStream page =
          URI.create("http://127.0.0.1:" + instance.port() + "/metrics").toURL().openStream()) {
        String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        ALARM.matcher(text).results().forEach(series -> alarm(System.nanoTime(), series.group()));
        if (text.contains("site_recovery_groups{")) {
          sampledSteps.add(steps.lastEntry().getValue());
        }
      } catch (IOException _) {
        // The instance is starting, or has been replaced.
      }
    }
  }

  private void alarm(long at, String what) {
    alarms.add("during %s: %s".formatted(steps.floorEntry(at).getValue(), what));
  }

  @Override
  public void close() {
    sampler.shutdownNow();
  }
}
