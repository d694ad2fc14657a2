package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.LenientRecords;
import java.util.List;
import java.util.Optional;

/**
 * Determines the new GroupOwnership of a frozen group: the site whose VMs have the newest fencing
 * token becomes the active site. Pure.
 *
 * @param notRecovered members that are missing or still fenced there. They stay stopped at both
 *     sites until a failover has verified their data
 */
record Adoption(GroupAtSite at, FencingAnnotation token, List<String> notRecovered) {
  /**
   * Empty unless exactly one site qualifies. A token alone is not enough, because any user of the
   * namespace can write one, and a site also gets one when a failover fences it.
   *
   * @param sites the group as observed at each reachable site
   */
  static Optional<Adoption> of(List<GroupAtSite> sites) {
    long newest =
        sites.stream()
            .flatMap(at -> at.newestToken().stream())
            .mapToLong(FencingAnnotation::epoch)
            .max()
            .orElse(0);
    long forcedSites =
        sites.stream().filter(at -> at.group().names().stream().anyMatch(at::isForced)).count();
    List<GroupAtSite> active =
        sites.stream()
            .filter(at ->
                at.group().names().stream()
                    .anyMatch(vm -> at.mayRun(vm) && at.token(vm).orElseThrow().epoch() == newest))
            .toList();
    if (active.size() != 1 || forcedSites > 1) {
      return Optional.empty();
    }
    GroupAtSite at = active.getFirst();
    return Optional.of(
        new Adoption(
            at,
            at.newestToken().orElseThrow(),
            at.group().names().stream().filter(vm -> !at.mayRun(vm)).toList()));
  }

  /** Whether the GroupOwnership is still older than the token, which keeps the group frozen. */
  boolean isAheadOf(JsonNode ownership) {
    GroupOwnershipSpec stored = LenientRecords.spec(ownership, GroupOwnershipSpec.class);
    long term = stored.instance() == null ? 0 : stored.instance().term();
    return token.epoch() > stored.epoch()
        || (token.epoch() == stored.epoch() && token.term() > term);
  }

  /**
   * @param site the deployment's name for the new active site
   */
  void applyTo(ObjectNode ownership, String site) {
    ObjectNode spec = ownership.withObject("/spec");
    spec.putObject("holder").put("at", site);
    spec.put("epoch", token.epoch() + 1);
    // An operation in progress cannot resume: its observations predate the token.
    spec.remove(List.of("operation", "operationName", "meant", "leftBehind"));
    // The record may be older than the members, so the control plane reads them from the sites.
    spec.remove("members");
    // The ProtectionGroup at that site may still have desiredState: stopped from its time on
    // standby.
    if (at.group().names().stream()
        .anyMatch(vm -> at.mayRun(vm) && (at.isForced(vm) || !at.isHalted(vm)))) {
      spec.put("meant", "running");
    }
    notRecovered.forEach(vm -> spec.withArray("/leftBehind").add(vm));
  }
}
