package io.siterecovery.failover.testfailovers;

import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.core.testfailover.CloneSpace;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks once a minute that the clones leave enough space in the storage pools. Production replicas
 * share these pools and fail when one is full.
 */
final class SpaceWatch {

  static final Duration INTERVAL = Duration.ofMinutes(1);

  private record Check(Instant at, Optional<String> shortage) {}

  private final Map<TestId, Check> last = new HashMap<>();

  /** Whether there are copies that could grow. */
  static boolean hasCopies(TestFailoverStatus status) {
    return status.removedAt() == null
        && status.cluster() != null
        && (status.writePause() == null || status.writePause().until() != null)
        && !TestFailoverPolicy.CLEANING.equals(status.phase());
  }

  /** Why the clones must be removed; empty if there is enough space or LINSTOR is unreachable. */
  Optional<String> shortage(TestContext test, LinstorApi linstor, CloneSpace space) {
    if (!hasCopies(test.status())) {
      last.remove(test.id());
      return Optional.empty();
    }
    Check known = last.get(test.id());
    if (known != null && test.now().isBefore(known.at().plus(INTERVAL))) {
      return known.shortage();
    }
    // Set before the call, which may be slow.
    last.put(test.id(), new Check(test.now(), Optional.empty()));
    List<String> copies =
        SnapshotRequest.disks(test.status()).stream().map(Disk::copy).distinct().toList();
    Optional<String> shortage;
    try {
      shortage = space.shortage(linstor.replicas(copies), linstor.pools());
    } catch (KubernetesFailure | LinstorRefusal unknown) {
      shortage = Optional.empty();
    }
    last.put(test.id(), new Check(test.now(), shortage));
    return shortage;
  }
}
