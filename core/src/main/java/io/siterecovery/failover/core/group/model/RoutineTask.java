package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.replication.Freshness;
import java.time.Duration;

/** Work that disturbs a VM or its replication for a while, and then ends without a user's help. */
public record RoutineTask(Kind kind, Problem.Subject subject) {

  /** Each kind has a limit, after which its effects are faults. */
  public enum Kind {
    /** A freeze for one of our snapshots, which KubeVirt gives up after this time. */
    SCHEDULED_FREEZE(Duration.ofMinutes(2)),
    /**
     * Any other freeze. KubeVirt's snapshots and Velero's hooks thaw after this time by default.
     */
    FREEZE(Duration.ofMinutes(5)),
    /** KubeVirt pauses a busy guest to finish its migration. */
    MIGRATION_PAUSE(Duration.ofMinutes(5)),
    /** LINSTOR suspends I/O on every replica while it takes a snapshot. */
    STORAGE_SNAPSHOT(Duration.ofMinutes(1)),
    /** KubeVirt locks a VM during its snapshot. */
    VM_SNAPSHOT(Duration.ofMinutes(5)),
    LIVE_MIGRATION(Duration.ofMinutes(15)),
    VOLUME_MIGRATION(Duration.ofHours(1)),
    /** DRBD may resync the added blocks. */
    RESIZE(Duration.ofMinutes(5)),
    AGENT_RESTART(Freshness.RESTART_LIMIT);

    private final Duration limit;

    Kind(Duration limit) {
      this.limit = limit;
    }

    public Duration limit() {
      return limit;
    }

    /** A clause for messages about the task's subject. */
    public String described() {
      return switch (this) {
        case SCHEDULED_FREEZE, FREEZE, VM_SNAPSHOT, STORAGE_SNAPSHOT -> "a snapshot is being taken";
        case MIGRATION_PAUSE, LIVE_MIGRATION, VOLUME_MIGRATION -> "a migration is in progress";
        case RESIZE -> "it is being resized";
        case AGENT_RESTART -> "a node agent is restarting";
      };
    }
  }
}
