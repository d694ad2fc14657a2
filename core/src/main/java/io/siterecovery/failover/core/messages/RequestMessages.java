package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.refusal.RequestCause;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Messages for requests that cannot be accepted. */
final class RequestMessages {

  static Message of(RequestCause cause) {
    return switch (cause) {
      case RequestCause.UnknownCluster c ->
          Message.of(
                  Reason.UNKNOWN_CLUSTER,
                  "targetCluster %s is not a cluster of this deployment",
                  c.requested())
              .next(
                  "%s with targetCluster %s (or the alias primary or dr)",
                  Message.RETRY, joined(c.clusters(), " or "));
      case RequestCause.UnknownGroup c ->
          Message.of(
                  Reason.UNKNOWN_GROUP,
                  "%s%s",
                  notFound(c.name(), c.namespace()),
                  c.similar().isEmpty()
                      ? ""
                      : "; did you mean " + joined(c.similar(), " or ") + "?")
              .next(
                  "%s with the correct name. To list the groups, run %s",
                  Message.RETRY, Commands.LIST_GROUPS);
      case RequestCause.GroupNotFoundYet c ->
          Message.of(
                  Reason.NOT_ANSWERING,
                  "%s, but some clusters of this deployment have not responded",
                  notFound(c.name(), c.namespace()))
              .next("to see which, %s", Commands.runOnQuorumCluster(Commands.LIST_ZONES));
      case RequestCause.AmbiguousGroup c ->
          Message.of(
                  Reason.AMBIGUOUS_GROUP,
                  "more than one group is named %s: %s",
                  c.name(),
                  joined(c.candidates(), ", "))
              .next("%s with spec.protectionGroupNamespace set", Message.RETRY);
      case RequestCause.InvalidGroup c ->
          Message.of(Reason.GROUP_FAILED, "ProtectionGroup %s has an invalid spec", c.group())
              .next("correct it with %s, then %s", Commands.editGroup(c.group()), Message.RETRY)
              .details(List.of(c.problem()));
      case RequestCause.OtherNamespace c ->
          Message.of(
              Reason.OTHER_NAMESPACE,
              "a Failover on a workload cluster can only fail over groups in its own namespace (%s);"
                  + " create it in %s, or in %s on the quorum cluster",
              c.own(),
              c.requested(),
              c.deploymentNamespace());
      case RequestCause.CancelledBeforeStart _ ->
          Message.of(Reason.CANCELLED, "cancelled before it started; nothing was changed");
      case RequestCause.OperationDeleted _ ->
          Message.of(
              Reason.CANCELLED,
              "the corresponding Failover on the quorum cluster was deleted; %s",
              Message.RETRY);
      case RequestCause.Restored _ ->
          stale("this Failover is a copy or a restored backup of one that was already accepted");
      case RequestCause.Abandoned c ->
          stale(
              "this Failover was queued, and the control plane has not processed it since "
                  + c.since());
      case RequestCause.Expired c ->
          stale(
              "this Failover has expired: it was requested at %s and not accepted within %d s"
                  .formatted(c.requestedAt(), c.timeout().toSeconds()));
      case RequestCause.NameAlreadyRun c ->
          nameUsed(
              "a Failover named %s has already run%s"
                  .formatted(c.name(), c.uid().map(" (uid %s)"::formatted).orElse("")));
      case RequestCause.NameRunning _ -> nameUsed("a Failover with this name is still running");
      case RequestCause.NameTakenOnQuorumCluster _ ->
          nameUsed("a user has created a Failover with this name on the quorum cluster");
      case RequestCause.NameTooLong c ->
          Message.of(
              Reason.NAME_TOO_LONG,
              "the name is too long for the quorum cluster, where it is prefixed with the cluster and"
                  + " namespace; use a name of at most %d characters",
              c.maxLength());
      case RequestCause.AliasConflict c ->
          Message.of(
              Reason.ALREADY_EXISTS,
              "%s %s/%s already exists and was not created from this object; edit or delete it instead",
              c.resource(),
              c.namespace(),
              c.name());
      case RequestCause.LockHeld c -> lockHeld(c);
    };
  }

  /** The product documentation prescribes the first sentence. */
  private static Message lockHeld(RequestCause.LockHeld c) {
    return Message.of(
            Reason.LOCK_HELD,
            "Failed to acquire failover lock for %s: Failover lock is held by:"
                + " failover-controller-%s (Failover %s)",
            c.group().name(),
            c.lock().uid(),
            c.owner().map(Ownership.HistoryEntry::displayName).orElse(c.lock().failover()))
        .next(
            "wait for that Failover to finish, or cancel it if it has not transferred the group yet%s",
            c.owner().map(owner -> ". To do so, " + Commands.runCancel(owner)).orElse(""));
  }

  private static Message stale(String why) {
    return Message.of(Reason.STALE, "%s; %s if you still need it", why, Message.RETRY);
  }

  private static Message nameUsed(String why) {
    return Message.of(Reason.NAME_USED, "%s; use another name", why);
  }

  private static String notFound(String name, Optional<String> namespace) {
    return "ProtectionGroup "
        + name
        + " not found"
        + namespace.map(" in namespace "::concat).orElse("");
  }

  private static String joined(List<?> names, String separator) {
    return names.stream().map(Object::toString).collect(Collectors.joining(separator));
  }

  private RequestMessages() {}
}
