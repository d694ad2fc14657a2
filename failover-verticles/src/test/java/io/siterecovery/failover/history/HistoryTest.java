package io.siterecovery.failover.history;

import static io.siterecovery.model.ResourceKind.ALIAS_FAILOVER;
import static io.siterecovery.model.ResourceKind.FAILOVER;
import static io.siterecovery.model.ResourceKind.TEST_FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryTest {

  private static final String CREATED =
      "managedFields: [{manager: kubectl-create, operation: Update}]";
  private static final String APPLIED =
      "annotations: {kubectl.kubernetes.io/last-applied-configuration: a}";
  private static final String COMPLETED = "state: Completed";
  private static final String REFUSED = "state: Failed";

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster cluster = new InMemoryCluster("all");
  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private String spec = "";

  @BeforeEach
  void listClusters() {
    List.of(FactKey.QUORUM, "east", "west").forEach(name -> reachable(name, true));
  }

  @Test
  void without_a_limit_nothing_is_deleted() throws Exception {
    request("old", CREATED, COMPLETED);
    request("new", CREATED, COMPLETED);

    reconcile(null, Duration.ofDays(1));

    assertThat(names(FAILOVER)).hasSize(4);
  }

  @Test
  void the_oldest_are_deleted_with_their_operations_once_clients_have_read_them() throws Exception {
    request("c", CREATED, COMPLETED);
    request("b", CREATED, COMPLETED);
    request("a", CREATED, COMPLETED);

    reconcile(1, Duration.ofSeconds(50));
    assertThat(names(FAILOVER)).hasSize(6);
    time.pass(Duration.ofSeconds(20));
    assertThat(names(FAILOVER)).containsExactlyInAnyOrder("a", "east.shop.a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web-failover-260101-120000 | labels: {} | true
          web-x7k2p | generateName: web- | true
          move | managedFields: [{manager: ansible, operation: Update}] | false
          move | labels: {} | false
          web-failover-260101-120000 | managedFields: [{manager: flux, operation: Apply}] | false
          web-failover-260101-120000 | annotations: {argocd.argoproj.io/tracking-id: a} | false
          web-failover-260101-120000 | annotations: {kubectl.kubernetes.io/last-applied-configuration: a} | false
          web-failover-260101-120000 | labels: {app.kubernetes.io/managed-by: Helm} | false
          web-failover-260101-120000 | ownerReferences: [{kind: Plan, name: a}] | false
          web-failover-260101-120000 | finalizers: [siterecovery.trilio.io/cleanup] | false
          """)
  void a_request_that_a_tool_could_recreate_stays_with_its_operation(
      String name, String metadata, boolean deleted) throws Exception {
    request(name, metadata, COMPLETED);
    request("new", CREATED, COMPLETED);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).hasSize(deleted ? 2 : 4).contains("new");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
annotations: {kubectl.kubernetes.io/last-applied-configuration: a} | true
managedFields: [{manager: kubectl, operation: Apply}] | true
managedFields: [{manager: ansible, operation: Update}] | true
managedFields: [{manager: flux, operation: Apply}] | false
annotations: {argocd.argoproj.io/tracking-id: a} | false
""")
  void an_applied_failover_is_deleted_if_its_group_refuses_the_name(
      String metadata, boolean deleted) throws Exception {
    request("old", metadata, COMPLETED);
    request("new", CREATED, COMPLETED);
    remember("east.shop.old");

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).hasSize(deleted ? 2 : 4).contains("new");
  }

  @Test
  void an_applied_dry_run_is_deleted_and_an_applied_refusal_stays() throws Exception {
    request("refused", APPLIED, REFUSED);
    spec = "dryRun: true";
    request("old", APPLIED, REFUSED);
    request("new", APPLIED, REFUSED);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).contains("refused", "new").hasSize(4);
  }

  @Test
  void refusals_and_running_failovers_do_not_displace_one_that_was_carried_out() throws Exception {
    request("running", CREATED, "phase: InProgress");
    request("moved", CREATED, COMPLETED);
    request("refused-1", CREATED, REFUSED);
    request("refused-2", CREATED, REFUSED);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).contains("running", "moved", "refused-2").hasSize(6);
  }

  @Test
  void an_operation_without_its_request_stays_if_it_must_refuse_the_name() throws Exception {
    operation("from-git", "gone-1", COMPLETED);
    operation("web-failover-260101-120000", "gone-2", COMPLETED);
    operation("refused", "gone-3", REFUSED);
    request("new", CREATED, COMPLETED);
    request("new-refused", CREATED, REFUSED);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).contains("east.shop.from-git").hasSize(5);
  }

  @Test
  void nothing_of_an_unreachable_site_is_deleted() throws Exception {
    request("old", CREATED, COMPLETED);
    request("new", CREATED, COMPLETED);
    reachable("east", false);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(FAILOVER)).hasSize(4);
  }

  @Test
  void the_alias_decides_for_the_failover_that_follows_it() throws Exception {
    for (String name : List.of("applied", "created")) {
      String alias =
          store(
              "east",
              ALIAS_FAILOVER,
              "shop",
              name,
              name.equals("created") ? CREATED : "labels: {git: a}",
              COMPLETED);
      request(name, "annotations: {%s: %s}".formatted(ApiGroups.ALIAS_OF, alias), COMPLETED);
    }
    request("new", CREATED, COMPLETED);

    reconcile(1, Duration.ofHours(1));

    assertThat(names(ALIAS_FAILOVER))
        .containsExactlyInAnyOrder("applied", "east.shop.applied", "new", "east.shop.new");
  }

  @Test
  void a_test_is_deleted_only_after_its_copies() throws Exception {
    String removed = "removedAt: '1970-01-01T00:00:0%dZ'";
    store("west", TEST_FAILOVER, "shop", "with-copies", CREATED, "phase: Succeeded");
    store("west", TEST_FAILOVER, "shop", "old", CREATED, removed.formatted(1));
    store("west", TEST_FAILOVER, "shop", "new", CREATED, removed.formatted(2));

    reconcile(1, Duration.ofHours(1));

    assertThat(names(TEST_FAILOVER)).containsExactlyInAnyOrder("with-copies", "new");
  }

  @Test
  void tests_of_earlier_times_do_not_displace_the_last_test_of_the_replicas() throws Exception {
    String removed = "removedAt: '1970-01-01T00:00:0%dZ'";
    store("west", TEST_FAILOVER, "shop", "replicas", CREATED, removed.formatted(1));
    spec = "at: latest";
    store("west", TEST_FAILOVER, "shop", "old", CREATED, removed.formatted(2));
    store("west", TEST_FAILOVER, "shop", "new", CREATED, removed.formatted(3));

    reconcile(1, Duration.ofHours(1));

    assertThat(names(TEST_FAILOVER)).containsExactlyInAnyOrder("replicas", "new");
  }

  private void reconcile(@Nullable Integer limit, Duration wait) {
    Tenant tenant = SampleTenant.withHistoryLimit(limit);
    new History(SampleServices.of(tenant, view, cluster, new Decisions.Core(), time))
        .changed(ChangeBatch.EVERYTHING);
    time.pass(wait);
  }

  private void request(String name, String metadata, String status) throws JsonProcessingException {
    operation(name, store("east", FAILOVER, "shop", name, metadata, status), status);
  }

  private void operation(String name, String uid, String status) throws JsonProcessingException {
    String marks =
        "annotations: {%s: east/shop/%s, %s: %s}"
            .formatted(ApiGroups.ORIGIN, name, ApiGroups.ORIGIN_UID, uid);
    store(FactKey.QUORUM, FAILOVER, "dr-prod", "east.shop." + name, marks, status);
  }

  /** Stores an object that is one second newer than the last, and returns its uid. */
  private String store(
      String on, ResourceKind kind, String namespace, String name, String metadata, String status)
      throws JsonProcessingException {
    time.pass(Duration.ofSeconds(1));
    ObjectNode tree =
        (ObjectNode)
            new YAMLMapper()
                .readTree(
                    "{metadata: {%s}, spec: {%s}, status: {%s}}".formatted(metadata, spec, status));
    tree.withObject("/metadata")
        .put("name", name)
        .put("namespace", namespace)
        .put("creationTimestamp", time.instant().toString());
    GenericKubernetesResource object =
        KubernetesJson.mapper().treeToValue(tree, GenericKubernetesResource.class);
    if (cluster.create(kind, object).failed()) {
      // The fake cluster has one key for an alias and its twin, and keeps the alias.
      object.getMetadata().setUid("twin of " + name);
      object.getMetadata().setResourceVersion("1");
    }
    view.apply(
        new FactKey(on, kind.qualified(), namespace, name), ResponseFacts.customResource(object));
    return object.getMetadata().getUid();
  }

  /** Records an operation in the history of its group. */
  private void remember(String operation) {
    String uid =
        cluster.get(FAILOVER, "dr-prod", operation).result().orElseThrow().getMetadata().getUid();
    GroupId group = new GroupId("shop", "web");
    Ownership ownership =
        new Ownership(
            new Owner.At(new ClusterId("west")),
            2,
            Optional.empty(),
            Optional.empty(),
            List.of(new Ownership.HistoryEntry("east/shop", "old", uid)));
    view.apply(
        new FactKey(
            FactKey.QUORUM,
            ResourceKind.GROUP_OWNERSHIP.qualified(),
            "dr-prod",
            group.ownershipName()),
        new CustomResourceFact(
            new ObjectMeta("own", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            ResourceJson.write(Ownerships.write(group, ownership)),
            KubernetesJson.mapper().createObjectNode()));
  }

  private void reachable(String name, boolean reachable) {
    view.apply(
        FactKey.reachability(name),
        new ReachabilityFact(reachable, true, time.instant(), name, ""));
  }

  private List<String> names(ResourceKind kind) {
    return cluster.list(kind, null, null).result().stream()
        .map(object -> object.getMetadata().getName())
        .toList();
  }
}
