package io.siterecovery.agent.core;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks protected VMs that a rebooted node's cluster would start, although they may have failed
 * over while the site was down.
 *
 * <p>DRBD cannot always tell: the VM may not have opened its disk at the other site yet, and a node
 * without a replica sees no peer at all. So a VM is confirmed only if one of its disks is in use on
 * an untainted node of this site, or was released. A Primary alone proves nothing: on a tainted
 * node, a pod that was already scheduled opens the disk although its guest may not start.
 */
final class UnconfirmedVms {

    /** A VM may be halted or deleted, or start on another node, while this node waits. */
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(15);

    private final Set<String> confirmed = new HashSet<>();
    private final Set<String> replicated = new HashSet<>();
    private @Nullable List<Set<String>> vms = List.of();
    private Instant surveyedAt = Instant.EPOCH;

    void nodeRebooted() {
        vms = null;
    }

    boolean areKnown() {
        return vms != null;
    }

    boolean needSurvey(Instant now) {
        return vms == null
                || (!disks().isEmpty() && !now.isBefore(surveyedAt.plus(SURVEY_INTERVAL)));
    }

    /**
     * Later surveys add no VM: one that is started after the reboot is not left over from before.
     */
    void surveyed(SiteSurvey survey, Instant now) {
        Set<String> earlier = new HashSet<>();
        boolean first = vms == null;
        if (vms != null) {
            vms.forEach(earlier::addAll);
        }
        vms =
                survey.vms().stream()
                        .filter(vm -> first || !Collections.disjoint(vm, earlier))
                        .toList();
        confirmed.addAll(survey.inUse());
        replicated.addAll(survey.noted());
        surveyedAt = now;
    }

    /** Adds resources of this node. Volumes that are not DRBD resources are never released. */
    void replicated(Set<String> resources) {
        replicated.addAll(resources);
    }

    /** Adds resources that were released; {@code *} stands for all. */
    void confirm(Set<String> resources) {
        confirmed.addAll(resources);
    }

    /** The resources that keep the node tainted. */
    Set<String> disks() {
        Set<String> disks = new TreeSet<>();
        if (vms != null && !confirmed.contains("*")) {
            vms.stream().filter(vm -> Collections.disjoint(vm, confirmed)).forEach(disks::addAll);
        }
        disks.retainAll(replicated);
        return disks;
    }
}
