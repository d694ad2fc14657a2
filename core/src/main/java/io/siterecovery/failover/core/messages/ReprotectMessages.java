package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.refusal.ReprotectCause;
import java.util.stream.Stream;

/** Messages for reprotect operations that are refused or fail. */
final class ReprotectMessages {

  static Message of(ReprotectCause cause) {
    return switch (cause) {
      case ReprotectCause.NotActiveSite c ->
          Message.of(
                  Reason.NOT_ACTIVE_SITE,
                  "%s is not the active site of %s, and a repair cannot choose another site's data",
                  c.site(),
                  c.group())
              .next("set targetCluster to the group's status.activeCluster");
      case ReprotectCause.ApprovalNeeded c ->
          Message.of(
                  Reason.APPROVAL_NEEDED,
                  c.isOutdated()
                      ? "nothing was discarded, because the diverged data of %s is not what you approved. A VM may have written more, or a node may have reported more since"
                      : "replicas of %s have diverged, and discarding their changes requires your approval",
                  c.group())
              .next("review and approve it: %s", Commands.reprotectDiscarding(c.group()))
              .details(
                  c.replicas().stream()
                      .map(r -> "%s on %s (id %s)".formatted(r.disks(), r.node(), r.id()))
                      .toList());
      case ReprotectCause.AgentsCannotReconnect c ->
          Message.of(
                  Reason.MANUAL_ACTION_REQUIRED,
                  "node agents cannot repair the replicas of %s: %s",
                  c.group(),
                  c.why())
              .next(
                  "run the commands in the Reprotecting condition: %s",
                  Commands.describeGroup(c.group()));
      case ReprotectCause.NotConnected c ->
          Message.of(Reason.NOT_CONNECTED, "the replicas of %s are not connected", c.group())
              .next(
                  "%s, then run %s",
                  switch (c.obstacle()) {
                    case SILENT_AGENT -> "start the nodes or node agents that are not reporting";
                    case AGENT_ERROR -> "correct the error that the node agent reports";
                    case STAND_ALONE ->
                        "find out from DRBD's kernel log (dmesg) and the node agent's log why the nodes listed stay StandAlone";
                    case NETWORK ->
                        "check the replication network and DRBD's kernel log (dmesg) on the nodes listed";
                  },
                  Commands.reprotect(c.group()))
              .details(
                  Stream.concat(c.agentErrors().stream(), ReplicaMessages.of(c.issues()).stream())
                      .toList());
    };
  }

  private ReprotectMessages() {}
}
