package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.siterecovery.tests.platform.TwoSites.Instance;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several control planes share the deployments through one broker. */
@Tag("takeover")
class InstancesIT {

  private static final String POOL = "site-recovery.control-plane";
  private static final int TENANTS = 10;
  private static final int PARTITIONS = TwoSites.TENANT_PARTITIONS;

  /**
   * Longer than other instances need to notice the new assignment, and shorter than they wait for a
   * stop.
   */
  private static final Duration STOPS_SLOWLY = Duration.ofMillis(1_500);

  private static final Duration AT_ONCE = Duration.ofMillis(1);

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** A deployment was started or had stopped. */
  private record Turn(String instance, String tenant, String id, boolean started) {}

  @TempDir Path dir;
  private final List<Turn> turns = new CopyOnWriteArrayList<>();
  private TwoSites world;

  @BeforeEach
  void start() throws Exception {
    world = new TwoSites(dir);
  }

  @AfterEach
  void stop() throws Exception {
    world.close();
  }

  @Test
  void deployments_are_shared_out_and_handed_over_one_by_one() throws Exception {
    List<String> names = IntStream.range(0, TENANTS).mapToObj(i -> "t" + i).toList();
    for (String name : names) {
      world.deployment(name, name);
    }
    Instance one = instance("one", Optional.empty(), STOPS_SLOWLY);
    soon().until(() -> runners().size() == TENANTS);
    assertThat(runners().values()).containsOnly("one");

    Instance two = instance("two");
    soon().until(() -> held(two) > 0);
    assertThat(turns).as("others have stopped by then").anyMatch(turn -> !turn.started());
    soon().until(() -> runners().size() == TENANTS && runners().containsValue("two"));
    assertThat(runners().values()).contains("one");
    nobodyRanTwice();
    soon().until(() -> isReady(one) && isReady(two));
    assertThat(tenants(one)).doesNotContainAnyElementsOf(tenants(two));
    assertThat(tenants(one).size() + tenants(two).size()).isEqualTo(TENANTS);
    assertThat(metric(two, "site_recovery_tenants_running")).isEqualTo(tenants(two).size());
    assertThat(metric(two, "site_recovery_partitions_held")).isEqualTo(PARTITIONS / 2.0);

    // Back in the same process, a deployment gets a new instance ID.
    world.stopInstance(two.controlPlane());
    assertThat(world.members(POOL)).as("it took its leave").isEqualTo(1);
    soon().until(() -> held(one) == PARTITIONS);
    soon().until(() -> runners().size() == TENANTS && !runners().containsValue("two"));
    nobodyRanTwice();
    assertThat(turns.stream().filter(Turn::started).map(Turn::id)).doesNotHaveDuplicates();
  }

  @Test
  void deployments_stop_when_evicted_and_continue_while_the_broker_is_down() throws Exception {
    world.deployment("prod", "production");
    Instance one = instance("one");
    soon().until(() -> runners().size() == 1 && isReady(one));

    world.evictAll(POOL);
    soon().until(() -> turns.size() == 3 && runners().size() == 1);
    nobodyRanTwice();

    world.kafka().stop();
    soon().until(() -> readiness(one).getJsonObject("missing").containsKey("(kafka)"));
    world.kafka().resume();
    soon().until(() -> isReady(one));
    assertThat(turns).hasSize(3);
  }

  @Test
  void a_deployment_that_arrives_during_a_readiness_check_is_missing_until_it_runs()
      throws Exception {
    world.deployment("prod", "production");
    isolation("prod", "dedicated");
    kubeconfig("prod", "no kubeconfig");
    Instance pool = instance("pool");
    soon().until(() -> isReady(pool) && held(pool) == PARTITIONS);
    // The check now waits for the broker until its timeout.
    world.kafka().stop();
    URI readyz = URI.create("http://127.0.0.1:" + pool.port() + "/readyz");

    var pending =
        HTTP.sendAsync(
            HttpRequest.newBuilder(readyz).build(), HttpResponse.BodyHandlers.ofString());
    answer(pool, "/healthz");
    isolation("prod", null);

    JsonObject answer = new JsonObject(pending.get().body());
    assertThat(answer.getJsonArray("tenants").stream())
        .isSubsetOf(answer.getJsonObject("missing").fieldNames());
    soon().until(() -> missing(pool, "prod").contains("start failed"));
    world.kafka().resume();
  }

  @Test
  void a_deployment_with_instances_of_its_own_is_left_alone_by_the_others() throws Exception {
    world.deployment("prod", "production");
    world.deployment("staging", "staging");
    Instance pool = instance("pool");
    Instance own = instance("own", Optional.of("prod"), AT_ONCE);
    soon().until(() -> runners().size() == 2 && isReady(pool));
    assertThat(runners().values()).containsOnly("pool");
    soon().until(() -> missing(own, "(deployment)").contains(ApiGroups.ISOLATION_LABEL));

    isolation("prod", "dedicated");
    soon().until(() -> runners().equals(Map.of("prod", "own", "staging", "pool")));
    soon().until(() -> isReady(own) && isReady(pool));
    assertThat(tenants(own)).containsExactly("prod");

    isolation("prod", "dedicate");
    soon().until(() -> runners().equals(Map.of("staging", "pool")));
    soon().until(() -> missing(pool, "dr-prod").contains("must be dedicated or absent"));

    isolation("prod", null);
    soon().until(() -> runners().equals(Map.of("prod", "pool", "staging", "pool")));
    assertThat(isReady(own)).isFalse();
  }

  @Test
  void another_kubeconfig_is_taken_when_its_secret_is_written_and_one_that_is_no_good_is_not()
      throws Exception {
    world.deployment("prod", "production");
    world.deployment("staging", "staging");
    Instance one = instance("one");
    soon().until(() -> runners().size() == 2 && isReady(one));
    kubeconfig("prod", world.primary.kubeconfig("nobody"));
    kubeconfig("prod", world.dr.kubeconfig("tenant", "system:masters"));
    kubeconfig("prod", "no kubeconfig");
    kubeconfig("staging", world.primary.kubeconfig("new", "system:masters"));
    soon().until(() -> turnsOf("staging") == 3 && isReady(one));
    assertThat(turnsOf("prod")).isEqualTo(1);
    kubeconfig("prod", world.primary.kubeconfig("new", "system:masters"));
    soon().until(() -> turnsOf("prod") == 3 && isReady(one));
  }

  private long turnsOf(String tenant) {
    return turns.stream().filter(turn -> turn.tenant().equals(tenant)).count();
  }

  private void kubeconfig(String deployment, String text) throws Exception {
    ObjectNode secret = KubernetesJson.mapper().createObjectNode();
    secret.putObject("data").put("kubeconfig", text.getBytes(StandardCharsets.UTF_8));
    get(
        world.onQuorum.mergePatch(
            ResourceKind.SECRET, "dr-" + deployment, "primary-kubeconfig", secret));
  }

  @Test
  void an_instance_for_a_deployment_that_is_not_there_says_so() throws Exception {
    Instance own = instance("own", Optional.of("nowhere"), AT_ONCE);
    soon().until(() -> missing(own, "(deployment)").contains("the namespace dr-nowhere"));
  }

  private Instance instance(String name) throws Exception {
    return instance(name, Optional.empty(), AT_ONCE);
  }

  private Instance instance(String name, Optional<String> deployment, Duration stop)
      throws Exception {
    return world.startInstance(deployment, List.of(new Recorder(name, stop)));
  }

  private void isolation(String deployment, String label) throws Exception {
    String path = "/metadata/labels/" + JsonPatch.escape(ApiGroups.ISOLATION_LABEL);
    JsonPatch patch =
        label == null ? JsonPatch.create().remove(path) : JsonPatch.create().add(path, label);
    get(world.onQuorum.patch(ResourceKind.NAMESPACE, "", "dr-" + deployment, patch));
  }

  /** The instance that runs each deployment now. */
  private Map<String, String> runners() {
    Map<String, String> runners = new TreeMap<>();
    for (Turn turn : turns) {
      if (turn.started()) {
        runners.put(turn.tenant(), turn.instance());
      } else {
        runners.remove(turn.tenant());
      }
    }
    return runners;
  }

  private void nobodyRanTwice() {
    Map<String, Set<String>> running = new HashMap<>();
    for (Turn turn : turns) {
      Set<String> ids = running.computeIfAbsent(turn.tenant(), _ -> new HashSet<>());
      if (turn.started()) {
        ids.add(turn.id());
      } else {
        ids.remove(turn.id());
      }
      assertThat(ids).as(turn.tenant()).hasSizeLessThanOrEqualTo(1);
    }
  }

  private static JsonObject readiness(Instance instance) throws Exception {
    return new JsonObject(answer(instance, "/readyz"));
  }

  private static int held(Instance instance) throws Exception {
    return readiness(instance).getJsonObject("share").getJsonArray("partitionsHeld").size();
  }

  private static boolean isReady(Instance instance) throws Exception {
    return readiness(instance).getBoolean("ready");
  }

  private static List<String> tenants(Instance instance) throws Exception {
    return readiness(instance).getJsonArray("tenants").stream().map(String::valueOf).toList();
  }

  private static String missing(Instance instance, String what) throws Exception {
    return readiness(instance).getJsonObject("missing").getString(what, "");
  }

  private static double metric(Instance instance, String name) throws Exception {
    return answer(instance, "/metrics")
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElse(-1);
  }

  private static String answer(Instance instance, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + instance.port() + path);
    return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  /** Records the starts and stops of deployments. */
  private final class Recorder implements ServiceModule {

    private final String instance;
    private final Duration stop;

    Recorder(String instance, Duration stop) {
      this.instance = instance;
      this.stop = stop;
    }

    @Override
    public String name() {
      return "recorder";
    }

    @Override
    public Future<? extends TenantPart> start(TenantContext tenant) {
      String name = tenant.tenant().name();
      turns.add(new Turn(instance, name, tenant.instanceId(), true));
      return Future.succeededFuture(() ->
          tenant
              .vertx()
              .timer(stop.toMillis(), TimeUnit.MILLISECONDS)
              .onComplete(_ -> turns.add(new Turn(instance, name, tenant.instanceId(), false))));
    }
  }
}
