package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists and watches of a kind, and their effects on a follower. */
@Tag("watchers")
class KubernetesFollowTest extends ClusterScene {

  private static final Duration A_MOMENT = Duration.ofMillis(2);
  private static final int FLOOD = 10_000;
  private final List<String> observed = new CopyOnWriteArrayList<>();

  @Test
  void follows_from_a_list_in_pages_through_changes() {
    server.pageSize = 2;
    for (String name : List.of("a", "b", "c", "d", "e")) {
      server.put(name, "1");
    }
    follow();
    awaitSeen("a=1", "b=1", "c=1", "d=1", "e=1", "listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    server.emit(ScriptedApiServer.event("MODIFIED", server.put("b", "2")));
    server.emit(ScriptedApiServer.event("DELETED", server.remove("c")));
    server.emit(ScriptedApiServer.event("ADDED", server.put("f", "1")));
    awaitSeen("a=1", "b=1", "c=1", "d=1", "e=1", "listed", "b=2", "-c", "f=1");
  }

  @Test
  void a_watched_object_is_read_from_the_cache_of_its_own_client(Vertx vertx) throws Exception {
    ClusterClients shared = new ClusterClients();
    cluster.close();
    cluster = client(vertx, shared);
    follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    server.emit(ScriptedApiServer.event("ADDED", server.put("a", "told")));
    awaitSeen("listed", "a=told");
    String version = server.versionOf("a");
    server.requests.clear();
    assertThat(value(cluster, version)).isEqualTo("told");
    assertThat(server.requests).isEmpty();
    String later = server.put("a", "asked").toString();
    server.next(200, later, Map.of());
    assertThat(value(cluster, server.versionOf("a"))).isEqualTo("asked");
    try (KubernetesCluster stranger = client(vertx, shared)) {
      server.next(200, later, Map.of());
      assertThat(value(stranger, version)).isEqualTo("asked");
    }
    ObjectName name = new ObjectName("ns", "a");
    ObjectCache objects = shared.objects();
    assertThat(objects.get(cluster, ResourceKind.CONFIG_MAP, name, version)).isPresent();
    cluster.close();
    assertThat(objects.get(cluster, ResourceKind.CONFIG_MAP, name, version)).isEmpty();
  }

  private KubernetesCluster client(Vertx vertx, ClusterClients shared) {
    return shared.of(vertx, "x", server.kubeconfig(), DEADLINE, null, "x", null);
  }

  private static String value(KubernetesCluster by, String version) throws Exception {
    GenericKubernetesResource found =
        get(by.get(ResourceKind.CONFIG_MAP, "ns", "a", version)).orElseThrow();
    return KubernetesJson.tree(found).at("/data/value").asText();
  }

  @Test
  void the_deletion_of_an_unknown_object_is_not_reported() {
    follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    byte[] added = ScriptedApiServer.event("ADDED", server.put("a", "1"));
    byte[] deleted = ScriptedApiServer.event("DELETED", server.put("a", "1"));
    server.emit(deleted, added);
    awaitSeen("listed", "a=1");
    server.emit(deleted, deleted);
    server.emit(ScriptedApiServer.event("ADDED", server.put("z", "1")));
    awaitSeen("listed", "a=1", "-a", "z=1");
  }

  @Test
  void a_character_of_several_bytes_may_be_cut_anywhere() {
    follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    byte[] probe = ScriptedApiServer.event("ADDED", server.configMap("n", "café 漢 😀"));
    int from = new String(probe, StandardCharsets.UTF_8).indexOf("café");
    for (int cut = from; cut < probe.length; cut++) {
      byte[] event = ScriptedApiServer.event("ADDED", server.configMap("n", "café 漢 😀"));
      server.emit(Arrays.copyOfRange(event, 0, cut), Arrays.copyOfRange(event, cut, event.length));
      int reported = 2 + cut - from;
      await().pollInterval(A_MOMENT).atMost(TIMEOUT).until(() -> observed.size() == reported);
    }
    assertThat(observed.subList(1, observed.size())).containsOnly("n=café 漢 😀");
  }

  @Test
  void a_flood_of_changes_is_coalesced_and_the_last_one_is_delivered() {
    follow();
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    ByteArrayOutputStream flood = new ByteArrayOutputStream();
    for (int i = 1; i <= FLOOD; i++) {
      flood.writeBytes(
          ScriptedApiServer.event("MODIFIED", server.configMap("a", String.valueOf(i))));
    }
    server.emit(flood.toByteArray());
    await().atMost(TIMEOUT).until(() -> observed.getLast().equals("a=" + FLOOD));
    assertThat(observed).hasSizeLessThan(FLOOD / 10);
  }

  @Test
  void an_expired_version_means_a_new_list_and_no_alarm() {
    server.put("a", "1");
    follow();
    awaitSeen("a=1", "listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    ObjectNode status = KubernetesJson.mapper().createObjectNode();
    status.put("kind", "Status").put("code", 410).put("reason", "Expired");
    server.objects.remove("a");
    server.put("b", "1");
    server.emit(ScriptedApiServer.event("ERROR", status));
    awaitSeen("a=1", "listed", "b=1", "-a", "listed");
  }

  @Test
  void a_watch_that_ends_in_time_goes_on_from_its_version_without_a_list() {
    follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    server.emit(ScriptedApiServer.event("ADDED", server.put("a", "1")));
    awaitSeen("listed", "a=1");
    String version = server.versionOf("a");
    server.endWatches();
    await()
        .atMost(TIMEOUT)
        .until(() ->
            server.requests.stream()
                .anyMatch(r ->
                    r.query().contains("watch=true")
                        && r.query().contains("resourceVersion=" + version + "&")));
    assertThat(observed).containsExactly("listed", "a=1");
    assertThat(server.requests.stream().filter(r -> !r.query().contains("watch"))).hasSize(1);
  }

  @Test
  void a_watch_from_a_version_reports_only_later_changes() {
    Watch first = follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    server.emit(ScriptedApiServer.event("ADDED", server.put("a", "1")));
    await().atMost(TIMEOUT).until(() -> first.version().equals(server.versionOf("a")));
    first.close();
    cluster.follow(
        ResourceKind.CONFIG_MAP,
        "ns",
        Selector.ALL,
        new NameTrackingFollower(recorder()),
        first.version());
    await()
        .atMost(TIMEOUT)
        .until(
            () -> server.requests.getLast().query().contains("resourceVersion=" + first.version()));
    server.emit(ScriptedApiServer.event("ADDED", server.put("b", "1")));
    awaitSeen("listed", "a=1", "b=1");
    assertThat(server.requests.stream().filter(r -> !r.query().contains("watch"))).hasSize(1);
  }

  @Test
  void objects_deleted_during_an_outage_are_reported_after_it() throws Exception {
    server.put("a", "1");
    server.put("b", "1");
    follow();
    awaitSeen("a=1", "b=1", "listed");
    server.stop();
    await().atMost(TIMEOUT).until(() -> observed.contains("lost UNREACHABLE"));
    server.objects.remove("a");
    server.put("c", "1");
    server.start();
    awaitSeen("a=1", "b=1", "listed", "lost UNREACHABLE", "b=1", "c=1", "-a", "listed");
  }

  /**
   * One follower probes the API server. The others must continue at once, because their own retries
   * come later than the end of this test.
   */
  @Test
  void after_an_outage_each_of_many_follows_goes_on_at_once() throws Exception {
    for (int i = 0; i < 8; i++) {
      follow();
    }
    await().atMost(TIMEOUT).until(() -> Collections.frequency(observed, "listed") == 8);
    server.stop();
    await().atMost(TIMEOUT).until(() -> Collections.frequency(observed, "lost UNREACHABLE") == 8);
    server.start();
    await().atMost(TIMEOUT).until(() -> Collections.frequency(observed, "listed") == 16);
  }

  /** A watch from the last version would wait until the restored etcd has reached it again. */
  @Test
  void after_a_restore_of_etcd_the_older_state_is_listed_and_watched() throws Exception {
    ObjectNode backup = server.put("a", "old");
    String restored = server.versionOf("a");
    server.put("a", "new");
    server.put("b", "new");
    follow();
    awaitSeen("a=new", "b=new", "listed");
    server.stop();
    await().atMost(TIMEOUT).until(() -> observed.contains("lost UNREACHABLE"));
    server.restore(backup);
    server.start();

    awaitSeen("a=new", "b=new", "listed", "lost UNREACHABLE", "a=old", "-b", "listed");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(server.requests.getLast().query())
                .contains("resourceVersion=" + restored + "&"));
  }

  @Test
  void a_kind_that_is_not_installed_is_reported_once_and_asked_for_again() {
    server.next(404, STATUS.formatted("NotFound", "no such kind", 404), Map.of());
    server.next(404, STATUS.formatted("NotFound", "no such kind", 404), Map.of());
    follow();
    awaitSeen("lost NOT_FOUND", "listed");
  }

  @Test
  void a_handler_that_fails_on_one_object_gets_the_others() {
    server.put("a", "bad");
    server.put("b", "1");
    follow();
    awaitSeen("b=1", "listed");
  }

  @Test
  void a_list_that_an_error_interrupts_is_repeated_before_it_counts_as_complete() {
    server.put("a", "fatal");
    server.put("b", "1");
    follow();
    awaitSeen("lost OTHER");
    server.put("a", "1");
    awaitSeen("lost OTHER", "a=1", "b=1", "listed");
  }

  @Test
  void nothing_is_reported_after_close() {
    Watch watch = follow();
    awaitSeen("listed");
    await().atMost(TIMEOUT).until(() -> server.watches() == 1);
    watch.close();
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          server.put("z", "1");
          try {
            server.emit(ScriptedApiServer.event("ADDED", server.put("a", "1")));
            return server.watches() == 0;
          } catch (java.io.UncheckedIOException broken) {
            server.endWatches();
            return true;
          }
        });
    assertThat(observed).containsExactly("listed");
  }

  private Watch follow() {
    return cluster.follow(ResourceKind.CONFIG_MAP, "ns", (String) null, recorder());
  }

  private Follower recorder() {
    return new Follower() {
      @Override
      public void observed(GenericKubernetesResource object) {
        String value = KubernetesJson.tree(object).at("/data/value").asText();
        if (value.equals("fatal")) {
          throw new NoClassDefFoundError("a missing library");
        }
        if (value.equals("bad")) {
          throw new IllegalStateException("a bug in a follower");
        }
        observed.add(object.getMetadata().getName() + "=" + value);
      }

      @Override
      public void vanished(String namespace, String name) {
        observed.add("-" + name);
      }

      @Override
      public void listed() {
        observed.add("listed");
      }

      @Override
      public void lost(KubernetesFailure failure) {
        observed.add("lost " + failure.reason());
      }
    };
  }

  private void awaitSeen(String... expected) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(observed).containsExactly(expected));
  }
}
