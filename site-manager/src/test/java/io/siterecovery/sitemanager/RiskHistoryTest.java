package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RiskHistoryTest {

  private static final long HOUR = 3_600_000;

  private final RiskHistory history = new RiskHistory();

  @Test
  void changes_of_the_last_hour_are_kept_and_what_it_began_with() {
    history.resumed(1);
    for (int minute = 0; minute < 3; minute++) {
      history.observe(group("web", "cluster1", minute), minute * HOUR / 2);
      history.observe(group("web", "cluster1", minute), minute * HOUR / 2 + 1);
    }
    assertThat(history.shown(HOUR + HOUR / 4).getJsonObject("groups").encode())
        .isEqualTo("{\"shop/web\":[[0,0],[1800000,1],[3600000,2]]}");
    assertThat(history.shown(HOUR + HOUR / 2).getJsonObject("groups").encode())
        .isEqualTo("{\"shop/web\":[[1800000,1],[3600000,2]]}");
  }

  @Test
  void only_the_site_that_runs_a_group_knows_what_is_at_risk() {
    history.observe(group("web", "cluster2", 8), 5);
    assertThat(history.shown(9).getJsonObject("groups")).isEmpty();
    history.observe(group("web", "cluster1", 8), 6);
    assertThat(history.shown(9).getJsonObject("groups")).hasSize(1);
  }

  @Test
  void a_time_without_news_is_a_gap() {
    history.resumed(1);
    history.interrupted(5);
    history.interrupted(7);
    history.resumed(9);
    assertThat(history.shown(10).getJsonArray("gaps").encode()).isEqualTo("[[5,9]]");
  }

  @Test
  void groups_of_a_deployment_that_was_removed_are_not_shown_to_the_next_one() {
    history.observe(group("web", "cluster1", 8), 5);
    assertThat(history.shown(9).getJsonObject("groups")).hasSize(1);
    history.retainOnly(Set.of("other/group"));
    assertThat(history.shown(9).getJsonObject("groups")).isEmpty();
  }

  private static JsonObject group(String name, String cluster, long bytes) {
    return new JsonObject()
        .put("kind", "ProtectionGroup")
        .put("cluster", cluster)
        .put("namespace", "shop")
        .put("name", name)
        .put(
            "object",
            new JsonObject(
                "{\"status\":{\"activeCluster\":\"cluster1\",\"dataAtRisk\":{\"bytes\":"
                    + bytes
                    + "}}}"));
  }
}
