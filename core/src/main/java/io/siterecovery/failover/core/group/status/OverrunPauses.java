package io.siterecovery.failover.core.group.status;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.messages.DrbdTool;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The commands that resume paused writes. They do not need the controller of LINSTOR. */
final class OverrunPauses {

  /** Keeps a command within one line of a finding. */
  private static final int MAX_RESOURCES_PER_COMMAND = 12;

  /**
   * One line for each node, beginning with those on which a guest waits.
   *
   * @param hasOverrun whether a pause of this DRBD resource has passed its limit
   */
  static List<String> commands(GroupObservation observed, Predicate<String> hasOverrun) {
    return observed.replication().reports().stream()
        // resume-io would also release the writes that DRBD holds for lack of data, or for fencing.
        .filter(report -> report.state().suspended().equals(List.of("user")))
        .filter(report -> report.isCurrentAt(observed.now(), Freshness.REPORT))
        .filter(report -> !observed.replication().vmsOf(report.state().resource()).isEmpty())
        .filter(report -> hasOverrun.test(report.state().resource()))
        .sorted(Comparator.comparing(report -> !report.isInUse()))
        .collect(Collectors.groupingBy(NodeReport::node, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(OverrunPauses::lines)
        .toList();
  }

  private static Stream<String> lines(List<NodeReport> ofNode) {
    NodeReport first = ofNode.getFirst();
    List<String> resources = ofNode.stream().map(report -> report.state().resource()).toList();
    Stream<String> ofLinstor =
        resources.stream()
            .filter(resource -> !OperatorModel.owns(resource))
            .gather(Gatherers.windowFixed(MAX_RESOURCES_PER_COMMAND))
            .map(some -> new DrbdTool(String.join(" ", some)).resumeIo())
            .map(command -> Commands.drbdadmInSatellite(first.node(), command))
            .map(command ->
                "To resume the writes on %s, and give up any snapshot in progress, %s"
                    .formatted(first.node(), Commands.runOn(first.cluster(), command)));
    Stream<String> ofOperator =
        resources.stream()
            .filter(OperatorModel::owns)
            .map(resource ->
                "To resume the writes, run in the drbd-operator-node pod of %s: %s"
                    .formatted(first.node(), new DrbdTool(resource).resumeIo()));
    return Stream.concat(ofLinstor, ofOperator);
  }

  private OverrunPauses() {}
}
