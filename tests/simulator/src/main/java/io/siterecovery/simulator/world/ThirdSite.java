package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.RunTrace;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The node of the quorum cluster that has the tie-breakers. A site that the control plane cannot
 * reach has lost it, too.
 */
public final class ThirdSite {

  static final String NODE = Layout.THIRD_SITE + "-node1";

  private final World world;
  private final RunTrace trace;
  private final Set<String> cutOff = new TreeSet<>();

  ThirdSite(World world, RunTrace trace) {
    this.world = world;
    this.trace = trace;
  }

  boolean reaches(String site) {
    return world.reaches(site) && !cutOff.contains(site);
  }

  /** Blocks or opens DRBD's ports between a site and the tie-breakers. */
  public void cut(String site, boolean cut) {
    if (cut ? cutOff.add(site) : cutOff.remove(site)) {
      trace.log("network", () -> site + (cut ? " loses " : " reaches ") + NODE);
      reconsiderLinks();
    }
  }

  public void power(boolean on) {
    List<Replica> changing = tieBreakers().stream().filter(r -> r.up != on).toList();
    if (!changing.isEmpty()) {
      trace.log("power", () -> NODE + (on ? " is back" : " is off"));
      changing.forEach(tieBreaker -> tieBreaker.resource.power(tieBreaker, on));
    }
  }

  /** Ends its faults. No agent runs there that could connect a StandAlone link. */
  public void restore() {
    List.copyOf(cutOff).forEach(site -> cut(site, false));
    power(true);
    for (Replica tieBreaker : tieBreakers()) {
      tieBreaker.links.forEach(
          link -> tieBreaker.resource.commands().connect(tieBreaker, link.peer, false));
    }
  }

  void reconsiderLinks() {
    tieBreakers().forEach(tieBreaker -> tieBreaker.resource.reconsiderLinks());
  }

  private List<Replica> tieBreakers() {
    return world.resources().values().stream()
        .filter(resource -> resource.isOn(NODE))
        .map(resource -> resource.on(NODE))
        .toList();
  }
}
