package io.siterecovery.failover;

import static io.siterecovery.failover.SampleServices.answering;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.ReceivedEvent;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks when a deployment reconciles its groups and writes their statuses. */
class TenantWorkTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final ManualTime time = new ManualTime(START);
  private final List<Instant> decided = new ArrayList<>();
  private final List<String> statuses = new ArrayList<>();
  private final TenantWork work = work();
  private int version;

  @Test
  void no_group_status_is_sent_to_an_unreachable_quorum_cluster() {
    reach(FactKey.QUORUM, false, false);
    object(FactKey.QUORUM, ResourceKind.PROTECTION_GROUP, "dr-prod", "web", spec("vm"));
    work.start();

    time.pass(Duration.ofSeconds(30));
    assertThat(statuses).isEmpty();

    reach(FactKey.QUORUM, true, true);
    time.pass(Duration.ofSeconds(30));
    assertThat(statuses).contains("web");
  }

  @Test
  void the_status_of_the_zone_is_written_when_the_quorum_cluster_is_reachable_again() {
    object(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, "dr-prod", "prod", object());
    reach(FactKey.QUORUM, false, false);
    reach("east", true, true);
    reach("west", true, true);
    work.start();

    time.pass(Duration.ofSeconds(30));

    assertThat(statuses).isEmpty();

    reach(FactKey.QUORUM, true, true);
    time.pass(Duration.ofSeconds(3));
    assertThat(statuses).contains("prod");
  }

  @Test
  void the_initial_reconcile_waits_until_the_sites_are_listed() {
    start(false);
    time.pass(Duration.ofSeconds(1));
    assertThat(decided).isEmpty();

    reach("west", true, true);
    time.pass(Duration.ofMillis(250));
    assertThat(decided).isNotEmpty();
  }

  @Test
  void a_site_that_is_never_listed_delays_the_initial_reconcile_by_two_seconds() {
    start(false);

    time.pass(Duration.ofSeconds(3));

    assertThat(decided).startsWith(START.plusSeconds(2));
  }

  @ParameterizedTest
  @CsvSource({"25,20", "225,1"})
  void during_a_failover_a_large_group_is_decided_once_for_many_changes(int vms, int moments) {
    ObjectNode spec = object();
    for (int i = 0; i < vms; i++) {
      spec.withArray("virtualMachines").addObject().put("name", "vm-" + i);
    }
    object("east", ResourceKind.PROTECTION_GROUP, "shop", "web", spec);
    reach("east", true, true);
    reach("west", true, true);
    work.start();
    // Its status cannot be written, so it stays open.
    object(FactKey.QUORUM, ResourceKind.FAILOVER, "dr-prod", "open", object());
    time.pass(Duration.ofSeconds(3));
    decided.clear();

    for (int i = 0; i < 20; i++) {
      ObjectMeta meta = new ObjectMeta("uid-" + i, "1", 1, START, null, Map.of());
      work.fact(
          event(
              new FactKey(
                  "east", ResourceKind.VIRTUAL_MACHINE_INSTANCE.qualified(), "shop", "vm-" + i),
              new VirtualMachineInstanceFact(meta, "Running", "node", true, null)));
      time.pass(Duration.ofMillis(5));
    }
    time.pass(Duration.ofMillis(5));

    assertThat(decided.stream().distinct()).hasSize(moments);
  }

  private void start(boolean listed) {
    group("vm");
    reach("east", true, true);
    reach("west", true, listed);
    work.start();
  }

  private void group(String vm) {
    object("east", ResourceKind.PROTECTION_GROUP, "shop", "web", spec(vm));
  }

  private static ObjectNode spec(String vm) {
    ObjectNode spec = object();
    spec.putArray("virtualMachines").addObject().put("name", vm).put("namespace", "shop");
    return spec;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private void object(
      String cluster, ResourceKind kind, String namespace, String name, ObjectNode spec) {
    ObjectMeta meta = new ObjectMeta(name, String.valueOf(++version), 1, START, null, Map.of());
    work.fact(
        event(
            new FactKey(cluster, kind.qualified(), namespace, name),
            new CustomResourceFact(meta, List.of(), spec, object())));
  }

  private void reach(String cluster, boolean reachable, boolean listed) {
    work.fact(
        event(
            FactKey.reachability(cluster),
            new ReachabilityFact(reachable, listed, time.instant(), cluster, "")));
  }

  private ReceivedEvent event(Object key, @Nullable Record data) {
    return new ReceivedEvent("topic", key.toString(), 0, time.instant(), data, Map.of());
  }

  private TenantWork work() {
    Decisions core = new Decisions.Core();
    Decisions counted =
        answering(
            Decisions.class,
            (_, arguments) -> {
              decided.add(time.instant());
              return core.group((GroupObservation) arguments[0]);
            });
    Ports ports =
        new Ports(
            SampleTenant.between("east", "west"),
            "us",
            cluster(FactKey.QUORUM),
            cluster("east"),
            cluster("west"),
            answering(
                EventWriter.class, (method, _) -> method.equals("outage") ? Optional.empty() : 0L),
            time);
    return new TenantWork(ports, time, counted, new Random(1));
  }

  /** Has no objects and no admission policies, and refuses each write. */
  private KubernetesApi cluster(String name) {
    return answering(
        KubernetesApi.class,
        (method, arguments) -> {
          if (method.endsWith("atchStatus")) {
            statuses.add((String) arguments[2]);
          }
          return switch (method) {
            case "name", "toString" -> name;
            case "hashCode" -> name.hashCode();
            case "credentialExpiry" -> Optional.empty();

            case "list" -> Future.succeededFuture(List.of());
            default -> Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, "refused"));
          };
        });
  }
}
