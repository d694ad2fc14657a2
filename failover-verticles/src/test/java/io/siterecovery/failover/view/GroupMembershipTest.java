package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Finds the groups of a VM while groups are created, changed and deleted. */
class GroupMembershipTest {

  private static final GroupId WEB = new GroupId("shop", "web");
  private static final GroupId MAIL = new GroupId("shop", "mail");

  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);
  private final GroupViews views = views();
  private int version;

  @Test
  void a_group_that_is_rewritten_has_other_members_and_no_other_group_has() throws Exception {
    write(WEB, "a", "shared");
    write(MAIL, "b", "shared");
    assertThat(with("a", "b")).containsExactlyInAnyOrder(WEB, MAIL);
    write(WEB, "c");
    assertThat(with("a")).isEmpty();
    assertThat(with("c")).containsExactly(WEB);
    assertThat(with("shared")).containsExactly(MAIL);
    assertThat(with("b")).containsExactly(MAIL);
  }

  @Test
  void a_group_that_is_gone_has_none_until_it_is_made_again() throws Exception {
    write(WEB, "a");
    assertThat(with("a")).containsExactly(WEB);
    view.apply(key(WEB), null);
    assertThat(with("a")).isEmpty();
    write(WEB, "a");
    assertThat(with("a")).containsExactly(WEB);
  }

  @Test
  void the_counters_of_a_busy_disk_affect_a_group_only_while_it_is_being_verified()
      throws Exception {
    ClusterId east = new ClusterId("east");
    Change.Written written = new Change.Written("shop", Set.of("a"));
    write(WEB, "a");

    own(new Owner.At(east));
    assertThat(views.affected(List.of(written))).isEmpty();
    assertThat(views.with(written)).as("its status shows the counters").containsExactly(WEB);

    own(new Owner.Moving(east, new ClusterId("west")));
    assertThat(views.affected(List.of(written))).containsExactly(WEB);
  }

  private void own(Owner owner) {
    Ownership ownership = new Ownership(owner, 1, Optional.empty(), Optional.empty(), List.of());
    view.apply(
        new FactKey(
            FactKey.QUORUM,
            ResourceKind.GROUP_OWNERSHIP.qualified(),
            "dr-prod",
            WEB.ownershipName()),
        new CustomResourceFact(
            new ObjectMeta("owned", String.valueOf(++version), 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            ResourceJson.write(Ownerships.write(WEB, ownership)),
            new ObjectMapper().createObjectNode()));
  }

  private List<GroupId> with(String... vms) {
    changes.forEach(views::changed);
    changes.clear();
    return views.affected(List.of(new Change.Machines("shop", Set.of(vms))));
  }

  private void write(GroupId group, String... vms) throws JsonProcessingException {
    StringBuilder members = new StringBuilder();
    for (String vm : vms) {
      members.append(members.isEmpty() ? "" : ", ").append("{\"name\": \"%s\"}".formatted(vm));
    }
    view.apply(
        key(group),
        new CustomResourceFact(
            new ObjectMeta(
                group.name(), String.valueOf(++version), 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            new ObjectMapper().readTree("{\"virtualMachines\": [%s]}".formatted(members)),
            new ObjectMapper().readTree("{}")));
  }

  private static FactKey key(GroupId group) {
    return new FactKey(
        "east", ResourceKind.PROTECTION_GROUP.qualified(), group.namespace(), group.name());
  }

  private GroupViews views() {
    return new GroupViews(
        view, SampleTenant.between("east", "west"), _ -> Optional.empty(), _ -> SyncResult.NONE);
  }
}
