package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.fit.Obstacle;
import java.util.Optional;

/** What the facts show about the edit of one VM. The defaults hold nothing back. */
public interface StandbyCheck {

  /** Whether the VM can use an object at the standby site. */
  boolean isAvailable(ObjectRef id);

  /** Whether the facts describe this version of the VM at the active site. */
  default boolean describes(JsonNode source) {
    return true;
  }

  /** Which disks the guest uses instead of those in its spec, as a sentence. */
  default Optional<String> swappedDisks() {
    return Optional.empty();
  }

  /** Whether the VM is in the fence of the standby site. */
  default boolean isFenced() {
    return false;
  }

  /** Whether a new disk may have taken over the data of one that the standby VM still has. */
  default boolean replacesDisk() {
    return false;
  }

  /**
   * What would keep the edited VM from starting at the standby site, but not the previous one.
   *
   * @param sizeOnly whether to check only its size and devices
   */
  default Optional<Obstacle> newObstacle(boolean sizeOnly) {
    return Optional.empty();
  }
}
