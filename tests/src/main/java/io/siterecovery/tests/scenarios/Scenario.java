package io.siterecovery.tests.scenarios;

import io.siterecovery.tests.scenarios.Layout.Recovery;
import io.siterecovery.tests.scenarios.Layout.Trait;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The scripted scenarios. Each begins and ends with all groups at the primary site. */
enum Scenario {
  /** The link is cut and heals, without a failover. */
  LINK_CUT,
  /** A planned failover and a failback. It also finds what the cut has left different. */
  PLANNED,
  /** The same after a live migration. */
  LIVE_MIGRATION,
  /** The DR site loses power and returns, without a failover. */
  STANDBY_LOSS,
  /** An emergency failover across a cut link, from a source that can still be reached. */
  CUT_FAILOVER,
  /** The primary site loses power, is recovered and returns. */
  SITE_LOSS,
  /** The same with {@code failureResponse: Automatic}. */
  AUTOMATIC,
  /** A user confirms that the primary site is off, while its guests write on, and repairs that. */
  SPLIT_BRAIN,
  /** The node of a VM loses power and returns, without a failover. */
  NODE_REBOOT,
  /** The node of a VM is drained and uncordoned. */
  DRAIN;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  void run(Trial trial) {
    SiteSteps sites = new SiteSteps(trial);
    NodeSteps nodes = new NodeSteps(trial);
    switch (this) {
      case LINK_CUT -> sites.loseStandby(new Fault.LinkCut());
      case PLANNED -> sites.failOverAndBack();
      case LIVE_MIGRATION -> {
        nodes.migrate();
        sites.failOverAndBack();
      }
      case STANDBY_LOSS -> sites.loseStandby(new Fault.SitePower(Site.DR));
      case CUT_FAILOVER -> sites.failOverAcrossCut();
      case SITE_LOSS -> sites.loseSite();
      case AUTOMATIC -> sites.loseSiteUnattended();
      case SPLIT_BRAIN -> sites.splitBrain();
      case NODE_REBOOT -> nodes.reboot();
      case DRAIN -> nodes.drain();
    }
  }

  /**
   * Empty if the scenario can run.
   *
   * @param impossible says why the testbed cannot inject a fault, if it cannot
   */
  Optional<String> whyNot(List<Layout> layouts, Function<Fault, Optional<String>> impossible) {
    return switch (this) {
      case PLANNED, DRAIN -> Optional.empty();
      case LINK_CUT, CUT_FAILOVER -> impossible.apply(new Fault.LinkCut());
      case STANDBY_LOSS, SITE_LOSS -> impossible.apply(new Fault.SitePower(Site.PRIMARY));
      case SPLIT_BRAIN ->
          layouts.stream().anyMatch(l -> !l.has(Trait.QUORUM))
              ? impossible.apply(new Fault.Isolation(Site.PRIMARY))
              : Optional.of("it needs a VM with the layout two-sites or drbd-operator");
      case NODE_REBOOT -> impossible.apply(new Fault.NodePower(Site.PRIMARY, ""));
      case AUTOMATIC ->
          layouts.stream().anyMatch(l -> l.recovery() == Recovery.UNATTENDED)
              ? impossible.apply(new Fault.SitePower(Site.PRIMARY))
              : Optional.of("it needs a VM with the layout tie-breaker, on its replica's node");
      case LIVE_MIGRATION ->
          layouts.stream().anyMatch(l -> l.has(Trait.LIVE_MIGRATABLE))
              ? Optional.empty()
              : Optional.of("it needs real clusters, and a VM with a ReadWriteMany disk");
    };
  }
}
