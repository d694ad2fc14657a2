package io.siterecovery.failover.core.taint;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The removal of DRBD's taints by one failover. The plan is stored before a taint is removed, so
 * that each removal, and each group that {@code force} ignores, is on record.
 *
 * @param until end of TAINT_REMOVAL_WINDOW; after it this failover removes no taints
 * @param removed taints that the failover removes, as {@code <key> on <node>}
 * @param despite groups of this deployment that {@code force} ignores, as {@code
 *     <namespace>/<name>}
 * @param waitsFor what must happen before the removal, as text for users; empty if nothing
 */
public record TaintRemovalRecord(
    Instant until, List<String> removed, List<String> despite, String waitsFor) {

  public TaintRemovalRecord {
    removed = List.copyOf(removed);
    despite = List.copyOf(despite);
  }

  public static TaintRemovalRecord until(Instant end) {
    return new TaintRemovalRecord(end, List.of(), List.of(), "");
  }

  public TaintRemovalRecord withEnd(Instant end) {
    return new TaintRemovalRecord(end, removed, despite, waitsFor);
  }

  public boolean covers(NodeTaint taint) {
    return removed.contains(taint.toString());
  }

  public Set<String> overridden() {
    return Set.copyOf(despite);
  }
}
