package io.siterecovery.agent.core;

import java.util.Set;

/**
 * The namespaces of a node's cluster whose protected VMs may not start yet.
 *
 * @param guarded those in which the start guard's admission policy holds the VMs back
 * @param unguarded those in which nothing but the start-up taint does
 */
public record SiteSurvey(Set<String> guarded, Set<String> unguarded) {

  public static final SiteSurvey RELEASED = new SiteSurvey(Set.of(), Set.of());

  public SiteSurvey {
    guarded = Set.copyOf(guarded);
    unguarded = Set.copyOf(unguarded);
  }
}
