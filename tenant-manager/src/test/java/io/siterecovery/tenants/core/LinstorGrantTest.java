package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ReplacedSites;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LinstorGrantTest {

  private static final String EAST = "aaaaaaaaaaaa";
  private static final String WEST = "bbbbbbbbbbbb";
  private static final String OWN = "cccccccccccc";
  private static final LinstorGrant FIRST = on("true", EAST, WEST);

  @Test
  void of_two_deployments_that_are_created_together_only_the_older_is_granted() {
    LinstorGrant older = created("1");
    LinstorGrant younger = created("2");
    assertThat(older.next(List.of(younger))).contains("true");
    assertThat(younger.next(List.of(older))).contains("unverified");
  }

  @Test
  void a_later_deployment_is_granted_once_both_its_clusters_are_known_to_be_served() {
    assertThat(created("0").next(List.of(FIRST))).contains("unverified");
    assertThat(on("unverified", WEST, "").next(List.of(FIRST))).isEmpty();
    assertThat(on("unverified", WEST, EAST).next(List.of(FIRST))).contains("true");
    assertThat(on("unverified", WEST, EAST).next(List.of(on("false", EAST, WEST)))).isEmpty();
  }

  @Test
  void a_cluster_of_its_own_is_not_granted_even_when_the_others_have_gone() {
    LinstorGrant guest = on("unverified", OWN, WEST);
    assertThat(guest.next(List.of(FIRST))).isEmpty();
    assertThat(guest.next(List.of())).isEmpty();
  }

  @Test
  void an_upgraded_deployment_keeps_its_access_and_an_administrators_value_stays() {
    LinstorGrant upgraded = on(null, EAST, WEST);
    assertThat(upgraded.next(List.of(on(null, OWN, WEST)))).isEmpty();
    assertThat(created("0").next(List.of(upgraded))).contains("unverified");
    assertThat(on("false", EAST, WEST).next(List.of(FIRST))).isEmpty();
  }

  @Test
  void a_deployment_of_the_drbd_operator_gets_nothing_and_is_not_the_first() {
    LinstorGrant operator = new LinstorGrant(null, ReplacedSites.NONE, false, "0");
    assertThat(operator.next(List.of())).contains("false");
    assertThat(created("1").next(List.of(operator))).contains("true");
  }

  private static LinstorGrant created(String age) {
    return new LinstorGrant(null, ReplacedSites.NONE, true, age);
  }

  private static LinstorGrant on(@Nullable String annotation, String primary, String dr) {
    return new LinstorGrant(annotation, new ReplacedSites(primary, dr, List.of()), true, "1");
  }
}
