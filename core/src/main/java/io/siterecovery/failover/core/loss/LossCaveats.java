package io.siterecovery.failover.core.loss;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus.LossCaveat;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the writes that a VM may lack although no comparison of the two sites shows them. */
public final class LossCaveats {

  /** The limit of the schema, less room for the mark of a truncated text. */
  private static final int MAX_MESSAGE = 1000;

  /** The VMs whose node has crashed at this site with writes that it may not have sent. */
  public static List<LossCaveat> ofCrashes(Replication replication, ClusterId site) {
    return byVm(
        replication,
        LossCaveat.EARLIER_CRASH,
        "may have lost its last writes before a crash, because it replicates asynchronously: %s. Check its data",
        resource ->
            replication.reportsOf(resource, site).stream()
                .flatMap(report ->
                    Stream.ofNullable(report.state().crashedBefore())
                        .map(at -> report.node() + " crashed before " + DataLossText.time(at))));
  }

  /**
   * The VMs that may start from the older of two replicas.
   *
   * @param isComplete whether the target is proven to have every write of a resource
   */
  static List<LossCaveat> ofReplicas(
      Replication replication,
      ClusterId target,
      Function<String, SiteLink> links,
      Predicate<SiteLink> isComplete) {
    Set<String> unreported =
        replication.unreportedPeers().stream()
            .filter(host -> host.cluster().equals(target))
            .map(Host::node)
            .collect(Collectors.toSet());
    return byVm(
        replication,
        LossCaveat.REPLICA_MAY_BE_OLDER,
        "may start from an older replica, because the target's replicas are not connected, and these nodes may have newer data: %s. Reconnect them if you can, and check the VM's data",
        links.andThen(
            link -> isComplete.test(link) ? Stream.empty() : link.mayBeNewer(unreported)));
  }

  private static List<LossCaveat> byVm(
      Replication replication,
      String reason,
      String finding,
      Function<String, Stream<String>> ofResource) {
    Map<String, Set<String>> details = new TreeMap<>();
    for (GroupVolume volume : replication.volumes()) {
      volume.resource().stream()
          .flatMap(ofResource)
          .forEach(one -> details.computeIfAbsent(volume.vm(), _ -> new TreeSet<>()).add(one));
    }
    return details.entrySet().stream()
        .map(vm ->
            new LossCaveat(
                vm.getKey(),
                reason,
                UserText.line(
                    vm.getKey()
                        + " "
                        + finding.replace(
                            "%s", UserText.names(List.copyOf(vm.getValue()), one -> one)),
                    MAX_MESSAGE)))
        .toList();
  }

  private LossCaveats() {}
}
