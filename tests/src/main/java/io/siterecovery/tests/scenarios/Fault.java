package io.siterecovery.tests.scenarios;

/** Something that a {@link Testbed} breaks and repairs. */
sealed interface Fault {

  /** Replication between the sites. Both still reach the third one. */
  record LinkCut() implements Fault {}

  /** Replication between one node and those of the other site. */
  record NodeCut(Site site, String node) implements Fault {}

  /** All networks of a site. Its VMs run on. */
  record Isolation(Site site) implements Fault {}

  record SitePower(Site site) implements Fault {}

  record NodePower(Site site, String node) implements Fault {}

  record AgentStop(String node) implements Fault {}
}
