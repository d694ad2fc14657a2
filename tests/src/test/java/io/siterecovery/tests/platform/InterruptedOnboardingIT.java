package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.apply;
import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.core.DeploymentRequest.Cluster;
import io.siterecovery.tenants.core.DeploymentRequest.Clusters;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.ZoneProgress;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Creates and removes a deployment, and kills the responsible process at one write after another.
 */
@Tag("onboarding")
class InterruptedOnboardingIT {

  private static final String PLATFORM = "site-recovery";
  private static final String MANAGER = "manager";

  private static final List<ResourceKind> MADE =
      List.of(
          ResourceKind.SECRET,
          ResourceKind.SERVICE_ACCOUNT,
          ResourceKind.PROTECTION_ZONE,
          Manifests.RESOURCE_QUOTA,
          Manifests.NETWORK_POLICY,
          Manifests.ROLE_BINDING);

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private TwoSites world;
  private KafkaAccess kafka;
  private Configuration configuration;
  private TenantManagerProcess process;
  private int runs;

  @BeforeEach
  void start() throws Exception {
    world = new TwoSites(dir);
    apply(world.onQuorum, ResourceKind.NAMESPACE, "{metadata: {name: %s}}", PLATFORM);
    // Settings of a client that checks whether users can log in. The administrator makes the
    // writes.
    world.kafka().createUser(MANAGER, "secret");
    world
        .kafka()
        .allow(
            MANAGER,
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
            AclOperation.ALL);
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", world.kafka().bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", MANAGER);
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", "secret");
    environment.put("SITE_RECOVERY_NAMESPACE", PLATFORM);
    configuration = Configuration.load(environment);
    kafka =
        new KafkaAccess(
            vertx,
            configuration.kafka(),
            org.apache.kafka.clients.admin.Admin.create(
                Map.copyOf(world.kafka().adminProperties())),
            1,
            UnwritableEvents.create());
    process = new TenantManagerProcess(world, configuration, ++runs);
  }

  @AfterEach
  void stop() throws Exception {
    process.close();
    kafka.close();
    world.close();
    get(vertx.close());
  }

  @Test
  void onboarding_survives_a_crash_at_any_write() throws Exception {
    diesAtEach(7, death -> death % 2 == 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("campaign")
  void at_every_single_write(boolean thatIsDone) throws Exception {
    diesAtEach(1, _ -> thatIsDone);
  }

  /** A remaining namespace would keep two kubeconfigs forever. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_steward_that_dies_beside_a_namespace_leaves_none(boolean thatIsDone) throws Exception {
    process.accept(request("beside"));
    soon().until(() -> isMade("beside"));
    process.dieAt("delete", "namespaces", thatIsDone);
    delete("beside");
    soon().until(process::isDead);
    takeOver();
    soon().untilAsserted(() -> assertThat(left("beside")).isEmpty());
  }

  /** Each removal still sees the other deployment on the cluster. */
  @Test
  void the_last_two_that_leave_a_cluster_together_leave_nothing_there() throws Exception {
    for (String name : List.of("one", "two")) {
      process.accept(request(name));
    }
    soon().until(() -> isMade("one") && isMade("two"));
    delete("one");
    delete("two");
    soon()
        .untilAsserted(() -> {
          assertThat(left("one")).isEmpty();
          assertThat(left("two")).isEmpty();
        });
  }

  @Test
  void each_deletion_is_an_event_and_objects_of_users_stay() throws Exception {
    process.accept(request("told"));
    soon().until(() -> isMade("told"));
    get(world.onQuorum.delete(Manifests.NETWORK_POLICY, "dr-told", "deny-all", null));
    apply(
        world.onQuorum,
        Manifests.NETWORK_POLICY,
        "{metadata: {name: deny-all, namespace: dr-told}, spec: {podSelector: {}}}");
    ObjectNode disowned = KubernetesJson.mapper().createObjectNode();
    disowned.withObject("/metadata/labels").putNull(Manifests.MANAGED_BY);
    get(world.onQuorum.mergePatch(ResourceKind.NAMESPACE, "", "dr-told", disowned));

    delete("told");

    soon()
        .untilAsserted(() ->
            assertThat(inventory("told"))
                .containsExactly(
                    "NetworkPolicy deny-all", "Secret dr-kubeconfig", "Secret primary-kubeconfig"));
    soon()
        .untilAsserted(() ->
            assertThat(deletions())
                .contains(
                    "Deleted Secret site-recovery/order-told on quorum: the requested deployment has been created",
                    "Deleted Secret dr-told/kafka-reader on quorum: its deployment is being removed",
                    "Deleted ResourceQuota dr-told/site-recovery on quorum",
                    "Deleted Kafka topics dr-told.",
                    "Deleted Kafka password of dr-told.",
                    "Deleted Kafka ACLs of dr-told.",
                    "-agents on quorum: its site is no longer used by any deployment")
                .doesNotContain("deny-all"));
  }

  private String deletions() throws Exception {
    return get(world.onQuorum.list(ResourceKind.EVENT, PLATFORM, (String) null)).stream()
        .map(event -> KubernetesJson.tree(event).path("message").asText())
        .toList()
        .toString();
  }

  /** No control plane runs the deployment here, so its groups are never released. */
  @Test
  void a_forced_removal_gives_groups_a_minute_and_takes_our_finalizers_off() throws Exception {
    process.accept(request("stuck"));
    soon().until(() -> isMade("stuck"));
    String held = "namespace: dr-stuck, finalizers: [siterecovery.trilio.io/protected]";
    apply(
        world.onQuorum,
        ResourceKind.FAILOVER,
        "{metadata: {name: away, %s}, spec: {protectionGroup: g, targetCluster: dr}}",
        held);
    apply(
        world.onQuorum,
        ResourceKind.GROUP_OWNERSHIP,
        "{metadata: {name: stuck.g, %s}, spec: {namespace: stuck, group: g, epoch: 1,"
            + " holder: {at: cluster1}}}",
        held);
    apply(
        world.onQuorum,
        ResourceKind.PROTECTION_GROUP,
        "{metadata: {name: theirs, namespace: dr-stuck, finalizers: [example.org/theirs]},"
            + " spec: {virtualMachines: [{name: vm}]}}");
    get(
        world.onQuorum.mergePatch(
            ResourceKind.PROTECTION_ZONE,
            "dr-stuck",
            "stuck",
            (ObjectNode)
                KubernetesJson.mapper()
                    .readTree(
                        "{\"metadata\": {\"annotations\": {\""
                            + DeploymentReconciler.FORCE_REMOVAL
                            + "\": \"true\"}}}")));
    delete("stuck");
    soon().until(() -> says("stuck", "Leaving"));
    process.passTime(Duration.ofSeconds(50));
    assertThat(find(ResourceKind.GROUP_OWNERSHIP, "dr-stuck", "stuck.g")).isTrue();
    assertThat(kafka.remains("dr-stuck.")).isNotEmpty();

    process.passTime(Duration.ofSeconds(11));
    soon().until(() -> !find(ResourceKind.PROTECTION_ZONE, "dr-stuck", "stuck"));
    assertThat(find(ResourceKind.FAILOVER, "dr-stuck", "away")).isFalse();
    assertThat(find(ResourceKind.GROUP_OWNERSHIP, "dr-stuck", "stuck.g")).isFalse();
    assertThat(find(ResourceKind.PROTECTION_GROUP, "dr-stuck", "theirs"))
        .as("what others hold is theirs to let go")
        .isTrue();
  }

  private boolean says(String name, String reason) throws Exception {
    return get(world.onQuorum.get(ResourceKind.PROTECTION_ZONE, "dr-" + name, name))
        .map(KubernetesJson::tree)
        .filter(zone -> zone.at("/status/conditions").toString().contains(reason))
        .isPresent();
  }

  /**
   * @param step of the writes each so many is tried
   * @param thatIsDone whether the write that a death comes at is
   */
  private void diesAtEach(int step, IntPredicate thatIsDone) throws Exception {
    process.accept(request("whole"));
    soon().until(() -> isMade("whole"));
    List<String> whole = inventory("whole");
    assertThat(whole).hasSizeGreaterThan(20);
    delete("whole");
    soon().untilAsserted(() -> assertThat(left("whole")).isEmpty());

    int deaths = 0;
    for (int write = 1; ; write += step) {
      String name = "t" + write;
      process.dieAt(write, thatIsDone.test(deaths));
      requestUntilAccepted(name);
      soon().until(() -> process.isDead() || isMade(name));
      boolean died = process.isDead();
      takeOver();
      requestUntilAccepted(name);
      soon()
          .untilAsserted(() ->
              assertThat(inventory(name))
                  .as("died at write %s of making it", name)
                  .isEqualTo(whole));

      process.dieAt(write, thatIsDone.test(deaths));
      delete(name);
      soon().until(() -> process.isDead() || isGone(name));
      died |= process.isDead();
      takeOver();
      soon()
          .untilAsserted(
              () -> assertThat(left(name)).as("died at write %s of removing it", name).isEmpty());
      if (!died) {
        break;
      }
      deaths++;
    }
    assertThat(deaths * step).as("writes of the longer of the two").isGreaterThan(20);
  }

  /** Starts another process, which continues. */
  private void takeOver() throws Exception {
    if (process.isDead()) {
      process.close();
      process = new TenantManagerProcess(world, configuration, ++runs);
    } else {
      process.liveOn();
    }
  }

  /** Sends the order again until it is answered. */
  private void requestUntilAccepted(String name) throws Exception {
    if (find(ResourceKind.SECRET, PLATFORM, "order-" + name)
        || find(ResourceKind.PROTECTION_ZONE, "dr-" + name, name)) {
      return;
    }
    try {
      process.accept(request(name));
    } catch (ExecutionException e) {
      assertThat(process.isDead()).as("%s", e.getCause()).isTrue();
    }
  }

  private DeploymentRequest request(String name) {
    return new DeploymentRequest(
        name,
        null,
        new Clusters(cluster(world.primary), cluster(world.dr)),
        null,
        null,
        null,
        null,
        null,
        List.of(name),
        null,
        null,
        List.of("127.0.0.0/8"),
        null,
        null,
        null,
        null,
        null);
  }

  private static Cluster cluster(KubernetesApiServer server) {
    return new Cluster(
        server.name(), null, SecretText.of(server.kubeconfig("tenant", "system:masters")));
  }

  private void delete(String name) throws Exception {
    get(world.onQuorum.delete(ResourceKind.PROTECTION_ZONE, "dr-" + name, name, null));
  }

  /** Whether the deployment is complete. The phase is written last. */
  private boolean isMade(String name) throws Exception {
    return get(world.onQuorum.get(ResourceKind.PROTECTION_ZONE, "dr-" + name, name))
            .map(KubernetesJson::tree)
            .filter(
                zone -> zone.at("/status/conditions").toString().contains(ZoneProgress.PROVISIONED))
            .isPresent()
        && !find(ResourceKind.SECRET, PLATFORM, "order-" + name);
  }

  private boolean isGone(String name) throws Exception {
    return left(name).isEmpty();
  }

  /**
   * Everything that is left of the only deployment, including the resources of its physical
   * clusters.
   */
  private List<String> left(String name) throws Exception {
    List<String> left = new ArrayList<>(inventory(name));
    if (find(ResourceKind.NAMESPACE, "", "dr-" + name)) {
      left.add("namespace");
    }
    return left;
  }

  private List<String> inventory(String name) throws Exception {
    List<String> found = new ArrayList<>();
    for (ResourceKind kind : MADE) {
      names(kind, "dr-" + name).forEach(one -> found.add(kind.kind() + " " + one));
    }
    names(ResourceKind.SECRET, PLATFORM).forEach(one -> found.add("platform's " + one));
    found.addAll(kafka.remains("dr-" + name + "."));
    found.addAll(kafka.remains("site-"));
    found.addAll(kafka.remains(Topics.SITE_ACTIONS));
    found.remove("topic " + Topics.TENANTS);
    return found.stream().map(one -> one.replace(name, "<d>")).sorted().toList();
  }

  private List<String> names(ResourceKind kind, String namespace) throws Exception {
    List<GenericKubernetesResource> all = get(world.onQuorum.list(kind, namespace, (String) null));
    return all.stream().map(one -> one.getMetadata().getName()).toList();
  }

  private boolean find(ResourceKind kind, String namespace, String name) throws Exception {
    return get(world.onQuorum.get(kind, namespace, name)).isPresent();
  }
}
