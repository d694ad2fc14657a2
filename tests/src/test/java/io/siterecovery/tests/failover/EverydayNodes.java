package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The administrator of the sites, who replaces a dead node as the manual says.
 *
 * @param knowsAllVms false once a team has dropped out, and left its VMs in an unknown state
 */
record EverydayNodes(EverydayWorld world, List<EverydayTeam> teams, boolean knowsAllVms) {

  /** The nodes on which protected VMs have replicas, if the outcome of a loss can be predicted. */
  List<String> inUse() {
    return EverydayTruth.NODES.stream()
        .filter(node -> knowsAllVms && !affected(node).isEmpty())
        .toList();
  }

  private List<EverydayVm> affected(String node) {
    return vms().stream()
        .filter(vm -> vm.isProtected() && world.truth.hasReplicaOn(node, vm))
        .toList();
  }

  private List<EverydayVm> vms() {
    return teams.stream().flatMap(team -> team.vms().stream()).toList();
  }

  /**
   * @param eachTeam lets all teams do something at the same time
   */
  void replace(String node, Consumer<Consumer<EverydayTeam>> eachTeam) {
    List<EverydayVm> affected = affected(node);
    List<EverydayVm> hosted =
        vms().stream().filter(vm -> vm.isProtected() && world.truth.runsOn(node, vm)).toList();
    world.in.world.powerOffNode(node);
    if (!world.hasOperator) {
      world.in.world.drbd().linstor().destroy(List.of(node));
      world.truth.wipe(node);
    }
    if (hosted.isEmpty()) {
      world.soon(() -> assertThat(advice(node)).contains("ReplicaNodeLost"));
    } else {
      // Each group reports the node on its own, so the first finding may lack some VMs.
      world.soon(() -> {
        assertThat(advice(node)).contains("RecoverNode");
        assertThat(findings(node).mapToInt(one -> one.path("count").asInt()).sum())
            .as("the number of VMs that are down, which are %s", hosted)
            .isEqualTo(hosted.size());
      });
      world.pgctl("node recover %s --force --accept-loss".formatted(node));
      for (EverydayVm vm : vms().stream().filter(EverydayVm::isProtected).toList()) {
        world.soon(() -> assertThat(world.truth.sitesThatRun(vm)).as("%s runs", vm).hasSize(1));
        vm.site = world.truth.sitesThatRun(vm).getFirst();
      }
    }
    world.soon(() -> assertThat(advice(node)).doesNotContain("HostLost"));
    String site = node.substring(0, node.indexOf('-'));
    if (world.hasOperator) {
      assertThat(world.attempt("node replace %s --force".formatted(node)).code()).isEqualTo(1);
      world.at(site).ok("delete", "node", node);
      eachTeam.accept(team ->
          team.vms().stream()
              .filter(affected::contains)
              .forEach(vm -> team.protectAgain(vm, () -> {})));
    } else {
      world.pgctl("node replace %s --force --accept-loss".formatted(node));
      world.at(site).ok("delete", "node", node);
    }
    world.in.world.powerOnNode(node);
  }

  private Stream<JsonNode> findings(String node) {
    return world.claims.findings().filter(one -> one.at("/about/name").asText().equals(node));
  }

  /** The reasons and the actions of the findings about a node. */
  private List<String> advice(String node) {
    return findings(node)
        .flatMap(one -> Stream.of(one.path("reason").asText(), one.at("/action/type").asText()))
        .toList();
  }
}
