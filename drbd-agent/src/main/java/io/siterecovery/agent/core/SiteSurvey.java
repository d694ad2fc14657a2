package io.siterecovery.agent.core;

import java.util.List;
import java.util.Set;

/**
 * What the cluster of a rebooted node says about its protected VMs.
 *
 * @param vms the volumes of each protected VM that is set to run in this cluster
 * @param inUse resources that are Primary on nodes of this cluster that are running and open
 * @param noted resources that the agent of any node has noted as Primary, at any time
 */
public record SiteSurvey(List<Set<String>> vms, Set<String> inUse, Set<String> noted) {

    public static final SiteSurvey EMPTY = new SiteSurvey(List.of(), Set.of(), Set.of());

    public SiteSurvey {
        vms = List.copyOf(vms);
        inUse = Set.copyOf(inUse);
        noted = Set.copyOf(noted);
    }
}
