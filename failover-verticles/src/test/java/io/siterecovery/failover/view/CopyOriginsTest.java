package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.GroupPolicy;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.DeleteCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.MakeCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.RecordOrigin;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group was defined on east and copied to west. Now east has no object of it. */
class CopyOriginsTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final ClusterId EAST = new ClusterId("east");
  private static final ClusterId WEST = new ClusterId("west");
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final ProtectionGroupSpec SPEC =
      new ProtectionGroupSpec(
          List.of(new ProtectionGroupSpec.Member("vm", null, null, null)),
          "stopped",
          null,
          null,
          null,
          null);

  private final TenantView view = new TenantView(_ -> {});
  private final GroupViews views =
      new GroupViews(
          view, SampleTenant.between("east", "west"), _ -> Optional.empty(), _ -> SyncResult.NONE);

  @BeforeEach
  void sitesAreListed() {
    cluster("west", "west-1", true);
    cluster(FactKey.QUORUM, "quorum-1", true);
    activeAt(WEST);
  }

  @Test
  void the_standby_site_cannot_end_the_group() {
    cluster("east", "east-1", true);
    copy("west", "east-1");

    assertThat(copyEffects()).containsExactly(new RecordOrigin(WEST, "1", Optional.empty()));
    assertThat(departure()).isEmpty();
  }

  @Test
  void the_labels_of_the_original_are_recorded_on_its_copy() {
    cluster("east", "east-1", true);
    CustomResourceFact plain = resource("east", Map.of(), SPEC);
    put(
        "east",
        ResourceKind.PROTECTION_GROUP,
        "shop",
        "web",
        new CustomResourceFact(
            plain.meta(),
            List.of(),
            plain.spec(),
            plain.status(),
            Map.of("tier", "web", "a.b/c", "")));
    copy("west", "east-1");
    assertThat(GroupPolicy.decide(views.observe(GROUP, "us", NOW)).actions())
        .contains(new GroupEffect.RecordLabels(WEST, "1", "a.b/c=,tier=web"));
  }

  @Test
  void an_unobserved_original_has_the_labels_that_its_copy_has_recorded() {
    view.apply(FactKey.reachability("east"), new ReachabilityFact(false, false, NOW, "", ""));
    group(
        "west",
        Map.of(
            ApiGroups.COPY_OF,
            "east",
            ApiGroups.COPIED_FROM,
            "east-1",
            ApiGroups.COPIED_LABELS,
            "a.b/c=,tier=web"));

    assertThat(views.labels(GROUP, views.definition(GROUP).orElseThrow()))
        .isEqualTo(Map.of("tier", "web", "a.b/c", ""));
  }

  @Test
  void a_clone_of_a_copy_is_a_users_group() {
    activeAt(EAST);
    cluster("east", "east-1", true);
    group(
        "west",
        Map.of(
            ApiGroups.COPY_OF, "east", ApiGroups.SEAL, "another", ApiGroups.COPIED_FROM, "east-1"));

    assertThat(copyEffects()).containsExactly(new RecordOrigin(WEST, "1", Optional.empty()));
  }

  @Test
  void a_kept_copy_is_a_copy_again_if_the_original_is_created_again() {
    cluster("east", "east-1", true);
    group(
        "west",
        Map.of(ApiGroups.SEAL, "west", ApiGroups.COPIED_SPEC, SpecReconciliation.digest(SPEC)));
    group("east", Map.of());

    assertThat(GroupPolicy.decide(views.observe(GROUP, "us", NOW)).actions())
        .filteredOn(GroupEffect.Settle.class::isInstance)
        .singleElement()
        .matches(e -> "east".equals(((GroupEffect.Settle) e).annotations().get(ApiGroups.COPY_OF)));
  }

  @Test
  void an_original_that_is_gone_from_the_active_site_was_deleted() {
    activeAt(EAST);
    cluster("east", "east-1", true);
    copy("west", "east-1");

    assertThat(copyEffects()).containsExactly(new DeleteCopy(WEST, "west", "1"));
    assertThat(departure()).as("the VM is released").isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"west, east-1", "east, east-1", "west, ''", "east, ''"})
  void a_copy_becomes_the_original_if_another_cluster_lacks_it(String active, String origin) {
    activeAt(new ClusterId(active));
    cluster("east", "east-2", true);
    copy("west", origin);

    assertThat(copyEffects()).containsExactly(new RecordOrigin(WEST, "1", Optional.empty()));
    assertThat(departure()).isEmpty();
  }

  @Test
  void the_new_original_is_copied_to_the_new_cluster() {
    cluster("east", "east-2", true);
    group("west", Map.of());

    assertThat(copyEffects()).containsExactly(new MakeCopy(EAST, SPEC, "west", "west-1"));
  }

  @Test
  void nothing_is_decided_until_the_new_cluster_is_listed() {
    cluster("east", "east-2", false);
    copy("west", "east-1");

    assertThat(copyEffects()).isEmpty();
    assertThat(departure()).isEmpty();
  }

  @Test
  void a_copy_follows_an_original_that_was_restored_on_the_new_cluster() {
    cluster("east", "east-2", false);
    group("east", Map.of());
    copy("west", "east-1");
    assertThat(copyEffects()).as("the fact may be one of the old cluster").isEmpty();

    cluster("east", "east-2", true);

    assertThat(copyEffects()).containsExactly(new RecordOrigin(WEST, "1", Optional.of("east-2")));
  }

  @Test
  void copies_outlive_the_quorum_cluster_of_their_original() {
    cluster("east", "east-1", true);
    copy("east", "quorum/quorum-1");
    copy("west", "quorum/quorum-1");
    assertThat(copyEffects()).hasSize(2).allMatch(DeleteCopy.class::isInstance);

    cluster(FactKey.QUORUM, "quorum-2", true);

    assertThat(copyEffects()).isEmpty();
    assertThat(departure()).isEmpty();
  }

  @Test
  void a_node_of_a_new_cluster_does_not_inherit_the_offset_of_its_namesake() {
    view.applyHeartbeats(heartbeats("east-1", 900));
    view.applyHeartbeats(new RoutedBeats("east", "east-2", Map.of()));
    view.applyHeartbeats(heartbeats("east-2", 3));

    assertThat(view.agents().acknowledgedOffset("east", "node1")).isEqualTo(3);
  }

  private static RoutedBeats heartbeats(String siteId, long offset) {
    return new RoutedBeats(
        "east",
        siteId,
        Map.of("node1", new RoutedBeats.RoutedBeat(offset + 1, NOW, "run", 1, true, offset)));
  }

  private List<GroupEffect> copyEffects() {
    return GroupPolicy.decide(views.observe(GROUP, "us", NOW)).actions().stream()
        .filter(e -> e instanceof DeleteCopy || e instanceof MakeCopy || e instanceof RecordOrigin)
        .toList();
  }

  /** What is released long after the original was last observed. */
  private List<MemberRemoval.Step> departure() {
    GroupObservation observed = views.observe(GROUP, "us", NOW);
    Optional<Instant> gone =
        Optional.of(Instant.EPOCH).filter(_ -> observed.definition().isEmpty());
    return MemberRemoval.decide(views.memberRemoval(observed, gone)).steps();
  }

  private void cluster(String name, String siteId, boolean listed) {
    view.apply(FactKey.reachability(name), new ReachabilityFact(true, listed, NOW, siteId, ""));
  }

  private void activeAt(ClusterId site) {
    Ownership ownership = Ownership.unclaimed().takenBy("us").ownedBy(site);
    put(
        FactKey.QUORUM,
        ResourceKind.GROUP_OWNERSHIP,
        "dr-prod",
        GROUP.ownershipName(),
        resource("own", Map.of(), Ownerships.write(GROUP, ownership)));
    Map<String, String> marks =
        Map.of(
            ApiGroups.CLAIM,
            ownership.fencingToken("prod", GROUP).toString(),
            ApiGroups.COPY_OF,
            "vm",
            ApiGroups.SEAL,
            "vm");
    put(
        "west",
        ResourceKind.VIRTUAL_MACHINE,
        "shop",
        "vm",
        new VirtualMachineFact(meta("vm", marks), false, null, List.of(), List.of(), null, null));
  }

  private void copy(String site, String origin) {
    group(
        site,
        Map.of(
            ApiGroups.COPY_OF,
            "east",
            ApiGroups.SEAL,
            site,
            ApiGroups.COPIED_SPEC,
            SpecReconciliation.digest(SPEC),
            ApiGroups.COPIED_FROM,
            origin));
  }

  private void group(String site, Map<String, String> annotations) {
    put(site, ResourceKind.PROTECTION_GROUP, "shop", "web", resource(site, annotations, SPEC));
  }

  private static CustomResourceFact resource(
      String uid, Map<String, String> annotations, Record spec) {
    return new CustomResourceFact(
        meta(uid, annotations),
        List.of(),
        ResourceJson.write(spec),
        ResourceJson.mapper().createObjectNode());
  }

  private static ObjectMeta meta(String uid, Map<String, String> annotations) {
    return new ObjectMeta(uid, "1", 1, Instant.EPOCH, null, annotations);
  }

  private void put(
      String cluster, ResourceKind kind, String namespace, String name, ClusterFact fact) {
    view.apply(new FactKey(cluster, kind.qualified(), namespace, name), fact);
  }
}
