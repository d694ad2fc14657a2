package io.siterecovery.pgctl.forcestart;

import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.pgctl.ClusterReplies.Draft;
import io.siterecovery.pgctl.overview.FrozenGroups;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdoptionTest {
  private final Draft shop =
      group("shop", "cluster1").vm("a", "Stopped", "UpToDate").vm("b", "Stopped", "Inconsistent");
  private final GroupAtSite forced =
      new SiteObjects()
          .vm("a", "101/0", "Always", "")
          .vm("b", "1/1", "Halted", "")
          .fenced("b")
          .at("cluster2", shop);
  private final GroupAtSite returned =
      new SiteObjects()
          .vm("a", "1/1", "Always", "")
          .vm("b", "1/1", "Always", "")
          .at("cluster1", shop);

  @Test
  void the_site_with_the_newest_token_becomes_active_and_its_fenced_vms_are_not_recovered() {
    ObjectNode ownership =
        (ObjectNode)
            json(
                """
                {"spec": {"holder": {"moving": {}}, "epoch": 2, "operation": "uid", "history": [1]}}
                """);
    Adoption adoption = Adoption.of(List.of(returned, forced)).orElseThrow();
    assertThat(adoption.isAheadOf(ownership)).isTrue();

    adoption.applyTo(ownership, adoption.at().group().cluster());

    assertThat(json(ownership.path("spec").toString()))
        .isEqualTo(
            json(
                """
                {"holder": {"at": "cluster2"}, "epoch": 102, "history": [1], "meant": "running", "leftBehind": ["b"]}
                """));
    assertThat(adoption.isAheadOf(ownership)).isFalse();
  }

  @Test
  void a_token_on_a_fenced_vm_makes_no_site_active() {
    GroupAtSite fenced =
        new SiteObjects().vm("a", "101/0", "Halted", "").fenced("a").at("cluster2", shop);

    assertThat(Adoption.of(List.of(fenced))).isEmpty();
    assertThat(Adoption.of(List.of(returned, fenced))).isEmpty();
  }

  @Test
  void neither_site_is_chosen_if_both_were_force_started() {
    GroupAtSite alsoForced = new SiteObjects().vm("a", "103/0", "Always", "").at("cluster1", shop);

    assertThat(Adoption.of(List.of(alsoForced, forced))).isEmpty();
  }

  @Test
  void status_shows_the_site_where_the_vms_run() {
    Group shown = FrozenGroups.corrected(forced);

    assertThat(shown.activeSite()).isEqualTo("cluster2");
    assertThat(shown.readiness()).isEqualTo("Frozen");
    assertThat(shown.members())
        .extracting(Group.Vm::state)
        .containsExactly("Running", "LeftBehind");
  }
}
