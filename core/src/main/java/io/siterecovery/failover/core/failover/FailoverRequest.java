package io.siterecovery.failover.core.failover;

import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A failover request: a Failover as the user wrote it.
 *
 * @param origin {@code <cluster>/<namespace>} where the user created it
 * @param originName its name there
 * @param requestedAt creation time, by the clock of the API server that stored it
 * @param restored the object is a copy of a request that was already accepted
 */
public record FailoverRequest(
    String uid,
    String name,
    String origin,
    String originName,
    Instant requestedAt,
    FailoverSpec spec,
    boolean restored) {

  public FailoverRequest(
      String uid,
      String name,
      String origin,
      String originName,
      Instant requestedAt,
      FailoverSpec spec) {
    this(uid, name, origin, originName, requestedAt, spec, false);
  }

  public boolean isEmergency() {
    return "emergency".equals(spec.failoverType());
  }

  public boolean isForced() {
    return Boolean.TRUE.equals(spec.force());
  }

  /** Whether the failover may proceed without VMs that cannot be recovered. */
  public boolean allowsPartial() {
    return isEmergency() || "Allow".equals(spec.partial());
  }

  /** Whether it repairs the replication instead of failing the group over. */
  public boolean isReprotect() {
    return spec.reprotect() != null;
  }

  /** The ids of the diverged data that the user has approved for discarding. */
  List<String> discards() {
    return Optional.ofNullable(spec.reprotect())
        .map(FailoverSpec.Reprotect::discard)
        .orElse(List.of());
  }

  public Optional<FailoverSpec.FromSnapshot> fromSnapshot() {
    return Optional.ofNullable(spec.fromSnapshot());
  }

  public boolean isDryRun() {
    return Boolean.TRUE.equals(spec.dryRun());
  }

  public AcceptedFailover.Kind kind() {
    return AcceptedFailover.Kind.of(this);
  }

  /** The same request, cancelled. */
  public FailoverRequest asCancelled() {
    return with(FailoverSpecBuilder.builder(spec).cancel(true).build());
  }

  FailoverRequest withoutSnapshot() {
    return with(FailoverSpecBuilder.builder(spec).fromSnapshot(null).build());
  }

  private FailoverRequest with(FailoverSpec other) {
    return new FailoverRequest(uid, name, origin, originName, requestedAt, other, restored);
  }

  public boolean hasHold() {
    return Boolean.TRUE.equals(spec.hold());
  }

  public boolean isCancelled() {
    return Boolean.TRUE.equals(spec.cancel());
  }
}
