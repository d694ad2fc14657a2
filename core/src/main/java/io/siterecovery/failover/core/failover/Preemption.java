package io.siterecovery.failover.core.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.proof.EmergencyProof;
import java.time.Instant;
import java.util.Set;

/**
 * Decides whether the Failover that has a group's lock gives way to an emergency failover.
 *
 * <p>One with a hold always does. So does one that waits for VMs which cannot start without a
 * forced promotion, if it may not force one and the new request may. That happens when the source
 * is lost just after the transfer. Any other second request would only take the first one's result
 * away from its user.
 */
public final class Preemption {

  /** The spec and the status are those of the Failover that has the lock. */
  public static boolean yields(
      JsonNode spec, JsonNode status, FailoverRequest request, ObservedGroup group, Instant now) {
    return spec.path("hold").asBoolean()
        || (request.isEmergency()
            && request.isForced()
            && startsVmsUnconfirmed(spec, status)
            && needsPromotion(group, now));
  }

  private static boolean startsVmsUnconfirmed(JsonNode spec, JsonNode status) {
    return status.path("step").asText().equals(FailoverStep.STARTING_VMS.value())
        && !(spec.path("failoverType").asText().equals("emergency")
            && spec.path("force").asBoolean());
  }

  private static boolean needsPromotion(ObservedGroup group, Instant now) {
    return group.ownership().flatMap(ownership -> ownership.owner().home()).stream()
        .flatMap(
            site -> EmergencyProof.commandsAt(site, group.replication(), Set.of(), now).stream())
        .anyMatch(PendingCommands::isPromotion);
  }

  private Preemption() {}
}
