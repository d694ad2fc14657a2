package io.siterecovery.failover.core.definition;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;

/**
 * An object that a group needs at both sites, and its state at each of them.
 *
 * @param vm the member that needs the object
 * @param here state of the object at the active site; changes whenever the object may have changed
 * @param there state of the object at the other site
 * @param backing for a disk, how its volumes at both sites are related
 */
public record DefinitionPair(
    ObjectRef id, String vm, boolean optional, Stamp here, Stamp there, Backing backing) {

  public DefinitionPair(ObjectRef id, String vm, boolean optional, Stamp here, Stamp there) {
    this(id, vm, optional, here, there, Backing.PLAIN);
  }

  /**
   * @param namespace empty for cluster-scoped objects
   */
  public record ObjectRef(ResourceKind kind, String namespace, String name) {

    @Override
    public String toString() {
      return kind.kind() + " " + name;
    }
  }

  /** The sync direction. */
  public record Direction(ClusterId from, ClusterId to) {}

  /**
   * State of an object as text. As long as the text is the same, the object has not changed. It is
   * empty if the object does not exist.
   */
  public record Stamp(String text) {

    public static final Stamp ABSENT = new Stamp("");

    public boolean isAbsent() {
      return text.isEmpty();
    }
  }

  /**
   * Relation between the volumes that a disk has at the two sites. The objects of the disk do not
   * contain it.
   */
  public sealed interface Backing {

    Backing PLAIN = new Plain();

    /** The PersistentVolumeClaims at both sites name the same volume, or one of them names none. */
    record Plain() implements Backing {}

    /**
     * The PersistentVolumeClaim at the other site leads to the same data through a PersistentVolume
     * of another name.
     */
    record Alias(String name) implements Backing {}

    /**
     * The PVC at the other site is bound to a different volume.
     *
     * @param holdup why the PVC cannot be recreated now; empty if it can
     */
    record Other(String holdup) implements Backing {}

    /** A PV at the other site that is reserved for a PVC whose source now uses a different PV. */
    record Outdated() implements Backing {}

    /**
     * A PVC at the other site with TPM or EFI state that the VM no longer uses.
     *
     * @param handedOver whether the source used the same volume and its PVC is gone. KubeVirt
     *     deletes that PVC after moving the state to a new one
     */
    record FormerState(boolean handedOver) implements Backing {}
  }

  /**
   * Whether equal digests already prove that both definitions are equal, so that the objects need
   * not be read. ConfigMaps and other configuration objects have no such digest.
   */
  public boolean hasEqualDigests() {
    return !here.isAbsent() && here.equals(there) && !id.kind().isConfiguration();
  }

  /** Whether the group's {@code include} asks for the object, and no VM needs it. */
  boolean isIncluded() {
    return vm.isEmpty();
  }
}
