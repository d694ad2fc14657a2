package io.siterecovery.failover.core.taint;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * DRBD's taints that prevent a group's VMs from starting at one site, and the last answer about
 * other groups that their removal would affect.
 *
 * @param inTheWay taints of nodes that have the group's volumes; empty if the VMs tolerate the
 *     taints
 * @param asked empty if the site's API server was not asked or did not answer
 * @param causeGone whether DRBD can write all known disks on these nodes again, so that its agents
 *     remove the taints within seconds
 */
public record Taints(List<NodeTaint> inTheWay, Optional<Asked> asked, boolean causeGone) {

    public static final Taints NONE = new Taints(List.of(), Optional.empty(), false);

    /** The answer of the site's API server about affected groups. */
    public record Asked(Instant at, AffectedGroups whom) {}

    public Taints {
        inTheWay = List.copyOf(inTheWay);
    }

    public static Taints seen(List<NodeTaint> inTheWay) {
        return seen(inTheWay, false);
    }

    public static Taints seen(List<NodeTaint> inTheWay, boolean causeGone) {
        return inTheWay.isEmpty() ? NONE : new Taints(inTheWay, Optional.empty(), causeGone);
    }

    public boolean isEmpty() {
        return inTheWay.isEmpty();
    }

    public Taints answered(Optional<Asked> answer) {
        return new Taints(inTheWay, answer, causeGone);
    }

    public String described() {
        return described(inTheWay);
    }

    static String described(List<NodeTaint> taints) {
        return taints.stream().map(NodeTaint::toString).collect(Collectors.joining(", "));
    }
}
