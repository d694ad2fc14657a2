package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks when statuses are composed, because that is the most expensive work for a group. */
class GroupStatusesTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final ManualTime time = new ManualTime(START);
  private final TenantView view = new TenantView(_ -> {});
  private final List<Instant> composed = new ArrayList<>();
  private final List<Instant> patched = new ArrayList<>();
  private Runnable whileWriting = () -> {};
  private int version;
  private final GroupStatuses statuses = statuses();

  @Test
  void after_a_start_it_waits_until_the_sites_are_listed() {
    listed("east", true);
    listed("west", false);
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(3));
    assertThat(composed).isEmpty();
    listed("west", true);
    statuses.enqueueWithAll(GROUP);
    time.pass(Duration.ofSeconds(3));
    assertThat(composed).containsExactly(START.plusSeconds(4));
  }

  @Test
  void a_site_that_is_never_listed_holds_it_up_only_once() {
    listed("east", false);
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(20));
    assertThat(composed).containsExactly(START.plusSeconds(10));
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(1));
    assertThat(composed).hasSize(2);
  }

  /** Each heartbeat arrives 2.5 s old, so the view is behind for the second half of each second. */
  @Test
  void the_attempts_do_not_keep_step_with_a_view_that_is_behind_half_of_the_time() {
    enqueueWhileHeartbeatsArriveOld(2500);
    assertThat(composed).first().isEqualTo(START.plusMillis(1_400));
  }

  @Test
  void a_view_that_is_behind_at_every_attempt_delays_it_by_ten_seconds() {
    enqueueWhileHeartbeatsArriveOld(3500);
    assertThat(composed).first().isEqualTo(START.plusMillis(10_500));
  }

  private void enqueueWhileHeartbeatsArriveOld(int millis) {
    listed("east", true);
    listed("west", true);
    view.lag().start(START);
    Instant first = START.minusMillis(millis);
    view.lag().onHeartbeats(new RoutedBeats("west", "id", Map.of()), first);
    view.lag().endsAt("id", 0, first, first);
    view.lag().endsAt("id", 1, first, first);

    for (int second = 0; second < 30; second++) {
      Instant now = START.plusSeconds(second);
      RoutedBeat heartbeat = new RoutedBeat(second, now.minusMillis(millis), "run", 1, true, null);
      view.lag().onHeartbeats(new RoutedBeats("west", "id", Map.of("node", heartbeat)), now);
      time.pass(Duration.ofMillis(600));
      if (second == 0) {
        statuses.enqueue(GROUP);
      }
      time.pass(Duration.ofMillis(400));
    }
  }

  /** The group never gets a GroupOwnership in this test, so work on it never ends. */
  @Test
  void a_group_on_which_work_goes_on_gets_fewer_and_fewer_intermediate_statuses() throws Exception {
    listed("east", true);
    listed("west", true);
    listed(FactKey.QUORUM, true);
    for (int i = 0; i < 120; i++) {
      group("{}");
      statuses.enqueue(GROUP);
      time.pass(Duration.ofMillis(110));
    }
    assertThat(patched)
        .extracting(at -> Duration.between(START, at).toSeconds())
        .containsExactly(1L, 11L);
  }

  @ParameterizedTest
  @CsvSource({"25, 100", "250, 2350"})
  void a_large_group_collects_its_changes_for_longer(int vms, int millis) throws Exception {
    listed("east", true);
    listed("west", true);
    group("{}", IntStream.range(0, vms).mapToObj(vm -> "vm-" + vm));

    for (int i = 0; i < 30; i++) {
      statuses.enqueue(GROUP);
      time.pass(Duration.ofMillis(100));
    }

    assertThat(composed).first().isEqualTo(START.plusMillis(millis));
  }

  @Test
  void a_status_that_was_written_here_is_not_composed_again() throws Exception {
    listed("east", true);
    listed("west", true);
    group("{}");
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(1));
    assertThat(patched).hasSize(1);
    int before = composed.size();
    statuses.statusChanged(GROUP);
    time.pass(Duration.ofSeconds(1));
    assertThat(composed).hasSize(before);
    group("{\"state\": \"by hand\"}");
    statuses.statusChanged(GROUP);
    time.pass(Duration.ofSeconds(1));
    assertThat(composed).hasSizeGreaterThan(before);
  }

  @Test
  void a_status_that_is_outdated_before_it_has_been_written_is_written_again() throws Exception {
    listed("east", true);
    listed("west", true);
    group("{}");
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(10));
    machine(true);
    whileWriting =
        () -> {
          machine(false);
          statuses.enqueue(GROUP);
          time.pass(Duration.ofSeconds(10));
        };
    statuses.enqueue(GROUP);
    time.pass(Duration.ofSeconds(10));
    statuses.statusChanged(GROUP);
    time.pass(Duration.ofSeconds(10));
    assertThat(patched).hasSize(3);
    assertThat(status().at("/virtualMachines/0/state").asText()).isEqualTo("Missing");
  }

  private JsonNode status() {
    return view.get(CustomResourceFact.class, "east", ResourceKind.PROTECTION_GROUP, "shop", "web")
        .orElseThrow()
        .status();
  }

  private void machine(boolean exists) {
    VirtualMachineFact vm =
        new VirtualMachineFact(
            new ObjectMeta("vm", String.valueOf(++version), 1, START, null, Map.of()),
            null,
            "Halted",
            List.of(),
            List.of(),
            "Stopped",
            null);
    view.apply(
        new FactKey("east", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "vm"),
        exists ? vm : null);
  }

  private void group(String status) throws Exception {
    group(status, Stream.of("vm"));
  }

  private void group(String status, Stream<String> vms) throws Exception {
    view.apply(
        new FactKey("east", ResourceKind.PROTECTION_GROUP.qualified(), "shop", "web"),
        new CustomResourceFact(
            new ObjectMeta("uid", String.valueOf(++version), 1, START, null, Map.of()),
            List.of(),
            new ObjectMapper()
                .valueToTree(Map.of("virtualMachines", vms.map(vm -> Map.of("name", vm)).toList())),
            new ObjectMapper().readTree(status)));
  }

  /** Accepts each status. */
  private Future<GenericKubernetesResource> accept(JsonPatch patch) {
    patched.add(time.instant());
    Runnable meanwhile = whileWriting;
    whileWriting = () -> {};
    meanwhile.run();
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setMetadata(
        new ObjectMetaBuilder()
            .withUid("uid")
            .withName("web")
            .withNamespace("shop")
            .withResourceVersion(String.valueOf(++version))
            .withGeneration(1L)
            .withCreationTimestamp(START.toString())
            .build());
    object.setAdditionalProperty("spec", Map.of("virtualMachines", List.of(Map.of("name", "vm"))));
    object.setAdditionalProperty(
        "status", new ObjectMapper().convertValue(patch.toJson().at("/0/value"), Map.class));
    return Future.succeededFuture(object);
  }

  private void listed(String site, boolean complete) {
    view.apply(FactKey.reachability(site), new ReachabilityFact(true, complete, START, site, ""));
  }

  private GroupStatuses statuses() {
    ProtectionZoneSpec zone =
        new ProtectionZoneSpec(
            new ProtectionZoneSpec.Site("east", null, null),
            new ProtectionZoneSpec.Site("west", null, null),
            "linstor",
            null,
            null,
            null,
            null,
            null,
            null,
            null);
    Tenant tenant = new Tenant("prod", "dr-prod", zone);
    KubernetesApi cluster =
        answering(
            KubernetesApi.class,
            (method, arguments) -> {
              if (method.equals("patchStatus")) {
                return accept((JsonPatch) arguments[3]);
              }
              throw new UnsupportedOperationException(method);
            });
    EventWriter writer = answering(EventWriter.class, (_, _) -> null);
    Ports ports = new Ports(tenant, "us", cluster, cluster, cluster, writer, time);
    Decisions core = new Decisions.Core();
    Decisions counted =
        answering(
            Decisions.class,
            (_, arguments) -> {
              composed.add(time.instant());
              return core.group((GroupObservation) arguments[0]);
            });
    return new GroupStatuses(
        new TenantRuntime(ports, time, new Random(1)),
        new GroupViews(view, tenant, _ -> Optional.empty(), _ -> SyncResult.NONE),
        new GroupEffects(
            ports,
            view,
            new OwnershipStore(cluster, "dr-prod", view),
            new FenceWrites(ports, view),
            new GroupObjects(ports, view)),
        new RecentDecisions(counted));
  }

  private static <T> T answering(
      Class<T> type, BiFunction<String, Object[], @Nullable Object> handler) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> handler.apply(method.getName(), arguments)));
  }
}
