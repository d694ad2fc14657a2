package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The request itself cannot be accepted, whatever the state of the sites. */
public sealed interface RequestCause extends Cause {

  record UnknownCluster(String requested, List<ClusterId> clusters) implements RequestCause {}

  record UnknownGroup(String name, Optional<String> namespace, List<GroupId> similar)
      implements RequestCause {}

  /** The group may still be found, because some clusters have not listed their objects. */
  record GroupNotFoundYet(String name, Optional<String> namespace) implements RequestCause {}

  record AmbiguousGroup(String name, List<GroupId> candidates) implements RequestCause {}

  record InvalidGroup(GroupId group, String problem) implements RequestCause {}

  record OtherNamespace(String own, String requested, String deploymentNamespace)
      implements RequestCause {}

  record CancelledBeforeStart() implements RequestCause {}

  record OperationDeleted() implements RequestCause {}

  /** The object is a copy or a restored backup of a request that was already accepted. */
  record Restored() implements RequestCause {}

  /** The request was queued, and no control plane instance was running when it came due. */
  record Abandoned(Instant since) implements RequestCause {}

  record Expired(Instant requestedAt, Duration timeout) implements RequestCause {}

  /**
   * @param uid of the earlier Failover, if the group's history has it
   */
  record NameAlreadyRun(String name, Optional<String> uid) implements RequestCause {}

  record NameRunning() implements RequestCause {}

  record NameTakenOnQuorumCluster() implements RequestCause {}

  record NameTooLong(int maxLength) implements RequestCause {}

  /** An alias has the name of a canonical object that was not created from it. */
  record AliasConflict(String resource, String namespace, String name) implements RequestCause {}

  record LockHeld(GroupId group, Ownership.Lock lock, Optional<Ownership.HistoryEntry> owner)
      implements RequestCause {}
}
