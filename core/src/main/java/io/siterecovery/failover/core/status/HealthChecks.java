package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The latest results of a site's three health checks: its API server, its node agents, and the DRBD
 * connections from the other site.
 *
 * @param api whether the API server is reachable, and since when
 * @param agents when a node agent of the site last reported
 * @param links the state of the other site's DRBD connections to this site
 * @param modules the nodes that lack DRBD 9
 * @param outage what keeps the control plane from reaching the API server or the agents
 */
public record HealthChecks(
    ClusterId site,
    Api api,
    Optional<Instant> agents,
    Links links,
    Modules modules,
    Optional<Outage> outage) {

  public HealthChecks(ClusterId site, Api api, Optional<Instant> agents, Links links) {
    this(
        site,
        api,
        agents,
        links,
        new Modules(Set.of(), Set.of(), false, Set.of(), Set.of()),
        Optional.empty());
  }

  /**
   * @param missing nodes whose agent reports that DRBD's module is not loaded
   * @param old nodes whose agent reports DRBD 8.4
   * @param noneUsable whether these are all nodes that have an agent, reporting or not
   * @param versions of the loaded modules
   */
  public record Modules(
      Set<String> missing,
      Set<String> old,
      boolean noneUsable,
      Set<String> versions,
      Set<String> inOtherNetwork) {
    public Modules {
      missing = Set.copyOf(missing);
      old = Set.copyOf(old);
      versions = Set.copyOf(versions);
      inOtherNetwork = Set.copyOf(inOtherNetwork);
    }
  }

  /**
   * @param readError why some objects of a reachable site cannot be read; empty if all can
   */
  public record Api(boolean reachable, Instant since, String readError) {
    public Api(boolean reachable, Instant since) {
      this(reachable, since, "");
    }
  }

  /** DRBD's connections to the site, as node agents of the other site report them. */
  public sealed interface Links {
    /**
     * The node agents of the other site are not reporting, or there is no DRBD connection between
     * the sites.
     *
     * @param lastReported when an agent that has such a connection last reported
     */
    record Unknown(Optional<Instant> lastReported) implements Links {}

    /**
     * At least one connection is Connected.
     *
     * @param primary whether a peer at the site is Primary, which means that its VMs write
     */
    record Connected(boolean primary) implements Links {}

    record Cut(Instant since) implements Links {}
  }
}
