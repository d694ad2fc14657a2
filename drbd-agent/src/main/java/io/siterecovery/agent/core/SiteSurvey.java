package io.siterecovery.agent.core;

import java.util.List;
import java.util.Set;

/**
 * What a rebooted node's cluster reports about its protected VMs.
 *
 * @param vms the volumes of each protected VM that is set to run in this cluster
 * @param inUse resources that are Primary on running, untainted nodes of this cluster
 * @param noted resources that any node's agent has recorded as Primary at any time
 */
public record SiteSurvey(List<Set<String>> vms, Set<String> inUse, Set<String> noted) {

    public static final SiteSurvey EMPTY = new SiteSurvey(List.of(), Set.of(), Set.of());

    public SiteSurvey {
        vms = List.copyOf(vms);
        inUse = Set.copyOf(inUse);
        noted = Set.copyOf(noted);
    }
}
