package io.siterecovery.pgctl.node;

import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.overview.DownNode;
import io.siterecovery.pgctl.overview.Overview;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code pgctl node recover} does with each group. Pure.
 *
 * @param restarts the findings of the groups whose VMs restart at the nodes' own site
 * @param failovers those of the groups that fail over
 */
record NodeRecovery(Site site, List<DownNode> restarts, List<DownNode> failovers) {

  /**
   * @param to the site that the user has chosen; null to follow the advice of the control plane
   * @throws Failure if the nodes are not down, or confirming them would not be enough
   */
  static NodeRecovery of(Overview overview, List<String> nodes, @Nullable Site to) {
    List<DownNode> all = DownNode.all(overview);
    for (String node : nodes) {
      if (all.stream().noneMatch(one -> one.name().equals(node))) {
        throw new Failure(
            Failure.Kind.NOT_FOUND,
            "no group can be recovered from a node %s. To see what is down, run: pgctl status"
                .formatted(Failure.quoted(node)));
      }
    }
    List<DownNode> named = all.stream().filter(one -> nodes.contains(one.name())).toList();
    List<Site> sites =
        named.stream()
            .map(one ->
                one.cluster(overview)
                    .orElseThrow(() ->
                        Failure.configuration(
                            "%s belongs to %s. Register that cluster with pgctl config add-cluster"
                                .formatted(one.name(), one.site()))))
            .distinct()
            .toList();
    if (sites.size() > 1) {
      throw new UsageError("the nodes must belong to one site");
    }
    Site site = sites.getFirst();
    List<DownNode> down = named.stream().filter(DownNode::hasVms).toList();
    Set<String> leaving =
        down.stream()
            .filter(one -> to == null ? !one.restartsHere() : to != site)
            .map(one -> one.group().id())
            .collect(Collectors.toSet());
    requireAll(
        nodes,
        all.stream()
            .filter(one ->
                leaving.contains(one.group().id()) && one.site().equals(one.group().activeSite()))
            .toList());
    return new NodeRecovery(
        site,
        down.stream().filter(one -> !leaving.contains(one.group().id())).toList(),
        down.stream().filter(one -> leaving.contains(one.group().id())).toList());
  }

  /**
   * A forced failover takes every unreachable node of its group to be off, so the user must have
   * named them all.
   */
  private static void requireAll(List<String> named, List<DownNode> needed) {
    List<String> others =
        needed.stream()
            .map(DownNode::name)
            .filter(node -> !named.contains(node))
            .distinct()
            .toList();
    if (!others.isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: the groups that fail over also use %s, which is down too. Make sure that all these nodes are off, then run: %s"
              .formatted(
                  String.join(" and ", others),
                  command(Stream.concat(named.stream(), others.stream()).toList())));
    }
  }

  static String command(List<String> nodes) {
    return "pgctl node recover " + String.join(" ", nodes);
  }

  int vms() {
    return Stream.concat(restarts.stream(), failovers.stream())
        .mapToInt(one -> one.finding().count())
        .sum();
  }
}
