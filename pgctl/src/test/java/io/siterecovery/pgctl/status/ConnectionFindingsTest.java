package io.siterecovery.pgctl.status;

import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.QUORUM;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.overview;
import static io.siterecovery.pgctl.ClusterReplies.quorum;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static io.siterecovery.pgctl.ClusterReplies.unreachable;
import static io.siterecovery.pgctl.ClusterReplies.zone;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ZoneConditions;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.ClusterReplies.Draft;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.operation.ControlPlaneCheck;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionFindingsTest {
  @Test
  void force_start_is_advised_only_while_a_site_and_the_quorum_cluster_are_lost() {
    Draft shop = group("shop", "cluster1").vm("Stopped");
    Draft stopped =
        group("shop", "cluster1").vm("Stopped").with(Group.STOPPED, "True", "DesiredState");

    assertThat(commands(unreachable(PRIMARY), reachable(DR, shop), unreachable(QUORUM)))
        .containsExactly("pgctl force-start --from cluster1");
    assertThat(commands(unreachable(PRIMARY), reachable(DR, stopped), unreachable(QUORUM)))
        .isEmpty();
    assertThat(commands(reachable(PRIMARY, shop), reachable(DR, shop), unreachable(QUORUM)))
        .isEmpty();
    assertThat(commands(unreachable(PRIMARY), reachable(DR, shop), quorum("SiteDown", "Healthy")))
        .noneMatch(command -> command.contains("force-start"));
  }

  @Test
  void unfreeze_is_advised_once_the_quorum_cluster_is_back() {
    Draft frozen = group("shop", "cluster2").vm("Running").with(Group.OWNED, "Unknown", "Frozen");

    assertThat(commands(unreachable(PRIMARY), reachable(DR, frozen), unreachable(QUORUM)))
        .isEmpty();
    assertThat(
            commands(
                unreachable(PRIMARY),
                reachable(DR, frozen),
                quorum(
                    ClusterReplies.reporting(
                        zone("prod", "cluster1", "SiteDown", "cluster2", "Healthy"),
                        Finding.of(Finding.CRITICAL, "Frozen", null, "frozen")
                            .withAction(Finding.Action.of(Finding.Action.UNFREEZE))))))
        .containsExactly("pgctl unfreeze");
  }

  @Test
  void a_rejected_credential_fails_only_the_requests_of_its_deployment_at_that_site() {
    Zone prod = failing("prod", ZoneConditions.DR_CREDENTIAL);
    ((ObjectNode) prod.object().json()).withArray("/spec/namespaces").add("production");
    List<Zone> zones = List.of(prod, zone("staging", "cluster1", "Healthy", "cluster2", "Healthy"));

    Failure failure =
        ControlPlaneCheck.cause(zones, DR, new GroupName("production", "shop")).orElseThrow();

    assertThat(failure.sentence()).endsWith("pgctl deployment replace-credential prod --site dr");
    assertThat(failure.kind()).isNotEqualTo(Failure.Kind.UNREACHABLE);
    assertThat(ControlPlaneCheck.cause(zones, PRIMARY, new GroupName("production", "shop")))
        .isEmpty();
    assertThat(ControlPlaneCheck.cause(zones, DR, new GroupName("staging", "shop"))).isEmpty();
  }

  private static Zone failing(String deployment, String condition) {
    Zone zone = zone(deployment, "cluster1", "Healthy", "cluster2", "Unknown");
    ((ObjectNode) zone.object().json())
        .withArray("/status/conditions")
        .addObject()
        .put("type", condition)
        .put("status", "False")
        .put("reason", "Rejected")
        .put("message", "why\nNext: more");
    return zone;
  }

  private static List<String> commands(ClusterReply... replies) {
    return StatusAdvice.of(overview(replies), null).stream()
        .flatMap(advice -> advice.next().stream())
        .map(StatusAdvice.NextStep::command)
        .filter(command -> !command.startsWith("pgctl explain"))
        .toList();
  }
}
