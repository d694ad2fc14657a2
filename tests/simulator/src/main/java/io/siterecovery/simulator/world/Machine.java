package io.siterecovery.simulator.world;

import io.siterecovery.common.OperatorModel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A VM and its disks.
 *
 * @param runStrategy whether its definition says {@code runStrategy} instead of {@code running}
 * @param boot its position in the group's boot order; absent if the group has none
 */
public record Machine(
    String namespace,
    String name,
    List<String> claims,
    boolean runStrategy,
    @Nullable Boot boot,
    String resourcePrefix) {

  public Machine(
      String namespace,
      String name,
      List<String> claims,
      boolean runStrategy,
      @Nullable Boot boot) {
    this(namespace, name, claims, runStrategy, boot, "pvc-");
  }

  Machine ofDrbdOperator() {
    return new Machine(namespace, name, claims, runStrategy, boot, OperatorModel.RESOURCE_PREFIX);
  }

  /**
   * @param dependsOn names of machines of the same boot group or an earlier one
   */
  public record Boot(int bootGroup, List<String> dependsOn) {

    boolean comesAfter(Machine other) {
      return dependsOn.contains(other.name)
          || (other.boot != null && other.boot.bootGroup < bootGroup);
    }
  }

  /** Whether it starts after another VM of its group, and stops before it. */
  public boolean comesAfter(Machine other) {
    return boot != null && boot.comesAfter(other);
  }

  /**
   * The name of a disk's DRBD resource, PersistentVolume and volume handle. LINSTOR uses one name
   * for all three.
   */
  public String resource(String claim) {
    return resourcePrefix + namespace + "-" + claim;
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
