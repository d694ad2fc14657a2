package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.core.DualPrimaries;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Annotates a Node with the PVCs that it has open beside the other site, using the real agent's
 * decisions. This needs only the site's own API server, so it goes on while the site is cut off.
 */
final class DualPrimaryMarks {

  /** The agent collects changes for 100 ms, and then makes up to three calls. */
  private static final long LATENCY = 200 * EventQueue.MILLI;

  private final World world;
  private final String node;
  private final EventQueue events;
  private final RunTrace trace;

  private String marked = "";
  private boolean runs;
  private boolean isPlanned;

  DualPrimaryMarks(World world, String node, EventQueue events, RunTrace trace) {
    this.world = world;
    this.node = node;
    this.events = events;
    this.trace = trace;
  }

  void start() {
    runs = true;
    changed();
  }

  /** The agent's process has ended. What it has written to its Node stays. */
  void stop() {
    runs = false;
  }

  void changed() {
    if (runs && !isPlanned) {
      isPlanned = true;
      events.after(LATENCY, this::reconcile);
    }
  }

  private void reconcile() {
    isPlanned = false;
    if (!runs) {
      return;
    }
    String site = world.layout().siteOf(node);
    DualPrimaries dual = new DualPrimaries(peer -> !world.layout().nodes(site).contains(peer));
    dual.observe(
        world.resources().values().stream()
            .flatMap(DrbdResource::primaries)
            .filter(replica -> replica.node.equals(node) && replica.resource.primaryCount() > 1)
            .map(replica -> ReplicaReport.of(replica, "guard", events.now(), null))
            .toList());
    dual.unresolved().forEach(resource -> dual.resolved(Map.of(resource, claims(resource))));
    String now = String.join(",", dual.claims());
    if (!now.equals(marked)) {
      marked = now;
      trace.log("agent", () -> node + " shares with the other site: [" + now + "]");
      world.at(site).update(Author.SYSTEM, new ObjectKey(ResourceKind.NODE, "", node), this::write);
    }
  }

  private Set<String> claims(String resource) {
    return world
        .at(world.layout().siteOf(node))
        .get(ResourceKind.PERSISTENT_VOLUME, "", resource)
        .map(pv ->
            pv.text("spec", "claimRef", "namespace") + "/" + pv.text("spec", "claimRef", "name"))
        .stream()
        .collect(Collectors.toSet());
  }

  private void write(ObjectNode tree) {
    tree.withObject("/metadata/annotations").put(ApiGroups.DRBD_DUAL_PRIMARY, marked);
  }
}
