package io.siterecovery.failover.core.definition;

import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.fit.Obstacle;
import java.util.List;

/** A difference between an object and its copy at the other site, which is reported to users. */
public sealed interface SyncProblem {

  ObjectRef id();

  /** Whether the site cannot run the VM because of this problem. */
  boolean prevents();

  /**
   * The object does not exist at the other site.
   *
   * @param isTerminating its predecessor there is being deleted, and the sync then continues
   */
  record Missing(ObjectRef id, String why, boolean prevents, boolean isTerminating)
      implements SyncProblem {

    public Missing(ObjectRef id, String why, boolean prevents) {
      this(id, why, prevents, false);
    }
  }

  /**
   * The objects differ, and the difference stays because the group's {@code driftPolicy} is {@code
   * Report}.
   */
  record Drifted(ObjectRef id, List<String> differences) implements SyncProblem {
    public Drifted {
      differences = List.copyOf(differences);
    }

    @Override
    public boolean prevents() {
      return false;
    }
  }

  /** Another object at the other site has this name, and Site Recovery did not create it. */
  record Conflict(ObjectRef id, List<String> differences, boolean prevents) implements SyncProblem {
    public Conflict {
      differences = List.copyOf(differences);
    }
  }

  /**
   * The object was changed at both sites since it was copied, so neither version is overwritten.
   */
  record Contested(ObjectRef id, List<String> differences) implements SyncProblem {
    public Contested {
      differences = List.copyOf(differences);
    }

    /**
     * A planned failover would decide between the versions: the one that it starts is copied over
     * the other.
     */
    @Override
    public boolean prevents() {
      return true;
    }
  }

  /** The copy has an edit that its source lacks, perhaps from the time when its site was active. */
  record UnsyncedEdit(ObjectRef id, Direction way, List<String> differences)
      implements SyncProblem {
    public UnsyncedEdit {
      differences = List.copyOf(differences);
    }

    @Override
    public boolean prevents() {
      return true;
    }
  }

  /** The object is outdated, and stays so because other workloads at its site run with it. */
  record InUse(ObjectRef id, Direction way) implements SyncProblem {
    @Override
    public boolean prevents() {
      return true;
    }
  }

  /** A VM keeps its previous definition, because the edited one could not start. */
  record HeldBack(ObjectRef id, Direction direction, Obstacle obstacle) implements SyncProblem {

    /** A planned failover would start the VM without the edit. */
    @Override
    public boolean prevents() {
      return true;
    }
  }

  /** The API server of the other site refuses the change. */
  record Refused(ObjectRef id, String why, boolean prevents) implements SyncProblem {}

  /** The other cluster changes what is written to the object, for example by a webhook. */
  record Adapted(ObjectRef id, List<String> differences) implements SyncProblem {
    public Adapted {
      differences = List.copyOf(differences);
    }

    @Override
    public boolean prevents() {
      return false;
    }
  }

  /**
   * Another tool at the other site changes what is written to the object, each time it is written.
   */
  record ChangedBack(ObjectRef id, List<String> differences, boolean prevents)
      implements SyncProblem {
    public ChangedBack {
      differences = List.copyOf(differences);
    }
  }

  /** The original was deleted, and its copy stays. */
  record Orphaned(ObjectRef id, String why) implements SyncProblem {
    @Override
    public boolean prevents() {
      return false;
    }
  }
}
