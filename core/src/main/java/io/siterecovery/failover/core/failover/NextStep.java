package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.Past;
import io.siterecovery.failover.core.proof.ClosedHosts;
import java.util.Set;

/** Says what users can do after a failover was refused or has ended, as in the runbook. */
public final class NextStep {

    private static final String AGAIN = "order again under another name";

    /** For a group that was given back. Empty if the refusal itself says what to do. */
    static String after(String reason, GroupId group) {
        return switch (reason) {
            case "Cancelled" -> "to move it after all, " + AGAIN;
            case "DataNotProven" ->
                    "see its replication with "
                            + describe(group)
                            + ", and when that is healthy, "
                            + AGAIN;
            case "SourceDidNotStop" ->
                    "see why with kubectl describe vmi -n "
                            + group.namespace()
                            + " on the source, then "
                            + AGAIN;
            case "SourceLost" -> "when it answers steadily, " + AGAIN;
            case "SourceNotFenced" ->
                    "see whether its API server is slow or refuses the control plane's account, then "
                            + AGAIN;
            default -> "";
        };
    }

    static String describe(GroupId group) {
        return "kubectl describe pg " + group.name() + " -n " + group.namespace();
    }

    static String edit(GroupId group) {
        return "kubectl edit pg " + group.name() + " -n " + group.namespace();
    }

    /** For a group that runs nowhere, while no operation moves it. */
    public static String leftBetween(
            GroupId group, ClusterId from, ClusterId to, String deployment) {
        return "it is given back to "
                + from
                + " as soon as that answers. If "
                + from
                + " is lost for good, type on the quorum cluster: "
                + emergency(
                        "dr-" + deployment,
                        "\"protectionGroupNamespace\":\"%s\",".formatted(group.namespace()),
                        group,
                        to,
                        "");
    }

    /** The command for an emergency, typed on the site that is to run the group. */
    static String emergency(GroupId group, ClusterId to) {
        return "type on " + to + ": " + emergency(group.namespace(), "", group, to, "");
    }

    /** The same with {@code force: true}. */
    static String confirmed(GroupId group, ClusterId to) {
        return "type on "
                + to
                + ": "
                + emergency(group.namespace(), "", group, to, ",\"force\":true");
    }

    /** The command that cancels a Failover, typed where a user created it. */
    static String cancel(Past failover) {
        String[] place = failover.origin().split("/", 2);
        return "type on %s: kubectl patch failover %s -n %s --type merge -p '{\"spec\":{\"cancel\":true}}'"
                .formatted(
                        place[0].equals("quorum") ? "the quorum cluster" : place[0],
                        failover.name(),
                        place[place.length - 1]);
    }

    /**
     * For VMs that KubeVirt has placed on a host where DRBD does not let them open their disks.
     * Empty if there is none, or if no other host of the target would do.
     */
    static String onAnotherHost(FailoverPlan plan, Observation seen) {
        StringBuilder steps = new StringBuilder();
        for (Vm vm : seen.target().vms()) {
            Set<String> closed =
                    vm.power() == Power.BETWEEN
                            ? ClosedHosts.among(
                                    vm.remains().hosts(),
                                    plan.target(),
                                    seen.replication().of(Set.of(vm.name())),
                                    seen.now())
                            : Set.of();
            if (!closed.isEmpty()) {
                String hosts = String.join(" ", closed);
                steps.append(
                        "; %s was placed on %s, where DRBD does not open its disks. To have it placed on another host, type on %s: kubectl cordon %s && kubectl delete vmi %s -n %s"
                                .formatted(
                                        vm.name(),
                                        hosts,
                                        plan.target(),
                                        hosts,
                                        vm.name(),
                                        plan.group().namespace()));
            }
        }
        return steps.toString();
    }

    /** For VMs that may be waiting for a rebooted node. Empty if the site has no closed node. */
    static String closedNode(Observation.Side site) {
        return site.closedNodes().stream()
                .sorted()
                .findFirst()
                .map(
                        node ->
                                "; node %s takes no new VMs until its disks are released. To see why, run: kubectl describe node %s"
                                        .formatted(node, node))
                .orElse("");
    }

    private static String emergency(
            String namespace, String where, GroupId group, ClusterId to, String more) {
        return """
        echo '{"apiVersion":"siterecovery.trilio.io/v1alpha1","kind":"Failover",\
        "metadata":{"generateName":"emergency-","namespace":"%s"},\
        "spec":{"protectionGroup":"%s",%s\
        "targetCluster":"%s","failoverType":"emergency"%s}}' | kubectl create -f -"""
                .formatted(namespace, group.name(), where, to, more);
    }

    private NextStep() {}
}
