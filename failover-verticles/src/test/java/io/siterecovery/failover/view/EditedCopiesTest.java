package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A group was defined in the east. That site was lost at noon, and users edit the copy in the west.
 */
class EditedCopiesTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Instant NOON = Instant.parse("2026-12-21T12:00:00Z");

  private final TenantView view = new TenantView(_ -> {});
  private int version;

  @BeforeEach
  void the_east_is_dark() throws Exception {
    group("east", "typo", NOON.minusSeconds(99), Map.of());
    reachable("east", false);
    reachable("west", true);
  }

  @Test
  void members_follow_a_change_of_the_copy() throws Exception {
    ProtectionGroupSpec copied =
        new ProtectionGroupSpec(
            List.of(new ProtectionGroupSpec.Member("typo", null, null, null)),
            null,
            null,
            null,
            null,
            null);
    Map<String, String> annotations =
        Map.of(ApiGroups.COPY_OF, "east", ApiGroups.COPIED_SPEC, SpecReconciliation.digest(copied));
    group("west", "typo", NOON.minusSeconds(98), annotations);
    assertThat(members()).containsExactly("typo");
    group("west", "vm", NOON.minusSeconds(98), annotations);
    assertThat(members()).containsExactly("vm");
  }

  @Test
  void a_newer_object_replaces_the_copy() throws Exception {
    group("west", "vm", NOON.minusSeconds(1), Map.of());
    assertThat(members()).as("two originals: the first one counts").containsExactly("typo");
    group("west", "vm", NOON.plusSeconds(1), Map.of());
    assertThat(members()).containsExactly("vm");
  }

  /**
   * "kubectl edit" accepts an invalid member, and one bad member must not end the protection of the
   * others.
   */
  @Test
  void the_last_valid_spec_of_a_group_stays_in_force() throws Exception {
    group("west", "vm", NOON.minusSeconds(98), Map.of(ApiGroups.COPY_OF, "east"));
    group("east", "vm\", \"namespace\": \"other", NOON.minusSeconds(99), Map.of());
    assertThat(members()).containsExactly("vm");
    assertThat(views().fault(GROUP).orElseThrow())
        .contains("is other, but all VMs of the group must be in");
    assertThat(observe().definition().orElseThrow().desiresStopped()).isFalse();
  }

  @Test
  void the_same_holds_for_a_group_that_is_written_at_the_quorum_cluster() throws Exception {
    Map<String, String> annotations = Map.of(ApiGroups.COPY_OF, FactKey.QUORUM);
    group("east", "vm", NOON.minusSeconds(98), annotations);
    group("west", "vm", NOON.minusSeconds(98), annotations);
    String good = "vm\", \"namespace\": \"shop";
    String stray = "stray\", \"namespace\": \"other";
    group(FactKey.QUORUM, "dr-prod", good, NOON.minusSeconds(99), Map.of());
    assertThat(views().isDefinedOnQuorumCluster(GROUP)).isTrue();
    String both = good + "\"}, {\"name\": \"" + stray;
    group(FactKey.QUORUM, "dr-prod", both, NOON.minusSeconds(99), Map.of());
    assertThat(members()).containsExactly("vm");
    assertThat(views().isDefinedOnQuorumCluster(GROUP)).isTrue();
    assertThat(views().fault(GROUP).orElseThrow())
        .contains("is other, but all VMs of the group must be in");
    group("east", "vm", NOON.minusSeconds(98), Map.of(ApiGroups.COPY_OF, "of another one"));
    group("west", "vm", NOON.minusSeconds(98), Map.of(ApiGroups.COPY_OF, "of another one"));
    assertThat(observe().definition()).isEmpty();
  }

  @Test
  void the_copy_that_was_not_edited_replaces_an_invalid_original_at_the_quorum_cluster()
      throws Exception {
    String in = "\", \"namespace\": \"";
    ProtectionGroupSpec copied =
        new ProtectionGroupSpec(
            List.of(new ProtectionGroupSpec.Member("vm", "shop", null, null)),
            null,
            null,
            null,
            null,
            null);
    Map<String, String> annotations =
        Map.of(
            ApiGroups.COPY_OF,
            FactKey.QUORUM,
            ApiGroups.COPIED_SPEC,
            SpecReconciliation.digest(copied));
    group("east", "vm" + in + "shop", NOON, annotations);
    group("west", "added" + in + "shop", NOON, annotations);
    group(FactKey.QUORUM, "dr-prod", "vm" + in + "shop\"}, {\"name\": \"stray", NOON, Map.of());
    assertThat(members()).containsExactly("vm");
  }

  @Test
  void the_copy_defines_a_group_only_while_nothing_is_known_of_its_original() throws Exception {
    group(
        "west",
        "vm",
        NOON.minusSeconds(98),
        Map.of(ApiGroups.COPY_OF, "east", ApiGroups.COPIED_FROM, "east"));
    view.apply(new FactKey("east", ResourceKind.PROTECTION_GROUP.qualified(), "shop", "web"), null);

    view.apply(FactKey.reachability("east"), new ReachabilityFact(false, false, NOON, "east", ""));
    assertThat(observe().definition().orElseThrow().at().orElseThrow().name()).isEqualTo("east");

    reachable("east", true);
    assertThat(observe().definition()).as("it was deleted").isEmpty();
  }

  private List<String> members() {
    return observe().sites().getLast().members().stream().map(Member::name).toList();
  }

  private GroupObservation observe() {
    return views().observe(GROUP, "us", NOON.plusSeconds(60));
  }

  private GroupViews views() {
    return new GroupViews(
        view, SampleTenant.between("east", "west"), _ -> Optional.empty(), _ -> SyncResult.NONE);
  }

  private void reachable(String site, boolean reachable) {
    view.apply(FactKey.reachability(site), new ReachabilityFact(reachable, true, NOON, site, ""));
  }

  private void group(String site, String vm, Instant createdAt, Map<String, String> annotations)
      throws JsonProcessingException {
    group(site, "shop", vm, createdAt, annotations);
  }

  private void group(
      String site, String namespace, String vm, Instant createdAt, Map<String, String> annotations)
      throws JsonProcessingException {
    view.apply(
        new FactKey(site, ResourceKind.PROTECTION_GROUP.qualified(), namespace, "web"),
        new CustomResourceFact(
            new ObjectMeta(site, String.valueOf(++version), 1, createdAt, null, annotations),
            List.of(),
            new ObjectMapper().readTree("{\"virtualMachines\": [{\"name\": \"" + vm + "\"}]}"),
            new ObjectMapper().readTree("{}")));
  }
}
