package io.siterecovery.failover.failovers.store;

import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.model.FailoverStatus.Estimate;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The values in a failover's status besides its state.
 *
 * @param closedEpoch the ownership epoch created by fencing the source; null before that
 * @param fence how the source is fenced; null before that
 * @param loss the estimated data loss when ownership is transferred
 * @param blockedBy what is blocking the current step; empty if nothing is
 * @param client the client that set {@code force}, once known
 * @param requestedBy the requester, once an API server has verified the name
 * @param estimate the expected duration; only for a dry run
 * @param commands what an administrator must run before VMs can stop or start
 * @param discardedBytes what a repair is approved to discard
 */
public record Progress(
    List<MemberProgress> members,
    @Nullable Long closedEpoch,
    @Nullable String fence,
    @Nullable LossEstimate loss,
    String blockedBy,
    @Nullable String client,
    @Nullable String requestedBy,
    @Nullable Estimate estimate,
    List<String> commands,
    @Nullable Long discardedBytes) {

  public Progress(
      List<MemberProgress> members,
      @Nullable Long closedEpoch,
      @Nullable String fence,
      @Nullable LossEstimate loss,
      String blockedBy) {
    this(members, closedEpoch, fence, loss, blockedBy, null, null, null, List.of(), null);
  }

  public static final Progress NONE = new Progress(List.of(), null, null, null, "");

  /** The progress of a request that has not passed preflight yet. */
  public static Progress waiting(String holdup) {
    return new Progress(List.of(), null, null, null, holdup);
  }

  public Progress discarding(@Nullable Long bytes) {
    return new Progress(
        members,
        closedEpoch,
        fence,
        loss,
        blockedBy,
        client,
        requestedBy,
        estimate,
        commands,
        bytes);
  }

  public Progress of(Optional<String> user) {
    return new Progress(
        members,
        closedEpoch,
        fence,
        loss,
        blockedBy,
        client,
        user.orElse(requestedBy),
        estimate,
        commands,
        discardedBytes);
  }

  public static Progress forecast(
      List<MemberProgress> members, Optional<LossEstimate> loss, Optional<Estimate> estimate) {
    return new Progress(
        members,
        null,
        null,
        loss.orElse(null),
        "",
        null,
        null,
        estimate.orElse(null),
        List.of(),
        null);
  }
}
