package io.siterecovery.failover.core.taint;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * DRBD's taints that prevent a group's VMs from starting at one site, and the other groups that
 * their removal would affect.
 *
 * @param blocking taints of nodes that have the group's volumes; empty if the VMs tolerate the
 *     taints
 * @param check empty if the site's API server was not queried or did not respond
 * @param causeGone whether DRBD can write all known disks on these nodes again, so that its agents
 *     remove the taints within seconds
 */
public record Taints(List<NodeTaint> blocking, Optional<Check> check, boolean causeGone) {

  public static final Taints NONE = new Taints(List.of(), Optional.empty(), false);

  /** The affected groups, as read from the site's API server. */
  public record Check(Instant at, AffectedGroups affected) {}

  public Taints {
    blocking = List.copyOf(blocking);
  }

  public static Taints observed(List<NodeTaint> blocking) {
    return observed(blocking, false);
  }

  public static Taints observed(List<NodeTaint> blocking, boolean causeGone) {
    return blocking.isEmpty() ? NONE : new Taints(blocking, Optional.empty(), causeGone);
  }

  public boolean isEmpty() {
    return blocking.isEmpty();
  }

  public Taints withCheck(Optional<Check> result) {
    return new Taints(blocking, result, causeGone);
  }

  public String described() {
    return described(blocking);
  }

  static String described(List<NodeTaint> taints) {
    return taints.stream().map(NodeTaint::toString).collect(Collectors.joining(", "));
  }
}
