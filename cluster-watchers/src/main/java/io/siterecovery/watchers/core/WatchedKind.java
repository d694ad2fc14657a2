package io.siterecovery.watchers.core;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.CustomKind.Trait;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The kinds that are published as facts. A fact carries the object's resourceVersion only if we
 * write the object under that version. The status of the other kinds changes all the time, and a
 * fact without a version is published only when one of its fields changes.
 */
public final class WatchedKind {

  /** The type of fact that an object becomes. */
  enum Shape {
    VIRTUAL_MACHINE,
    VIRTUAL_MACHINE_INSTANCE,
    LAUNCHER_POD,
    PERSISTENT_VOLUME_CLAIM,
    PERSISTENT_VOLUME,
    STORAGE_CLASS,
    NODE,
    VOLUME_ATTACHMENT,
    FENCE,
    CONFIGURATION,
    CUSTOM_RESOURCE
  }

  public static final WatchedKind VIRTUAL_MACHINE =
      new WatchedKind(ResourceKind.VIRTUAL_MACHINE, Shape.VIRTUAL_MACHINE);
  public static final WatchedKind VIRTUAL_MACHINE_INSTANCE =
      new WatchedKind(ResourceKind.VIRTUAL_MACHINE_INSTANCE, Shape.VIRTUAL_MACHINE_INSTANCE);
  public static final WatchedKind LAUNCHER_POD =
      new WatchedKind(ResourceKind.POD, Shape.LAUNCHER_POD);
  public static final WatchedKind PERSISTENT_VOLUME_CLAIM =
      new WatchedKind(ResourceKind.PERSISTENT_VOLUME_CLAIM, Shape.PERSISTENT_VOLUME_CLAIM);
  public static final WatchedKind PERSISTENT_VOLUME =
      new WatchedKind(ResourceKind.PERSISTENT_VOLUME, Shape.PERSISTENT_VOLUME);
  public static final WatchedKind STORAGE_CLASS =
      new WatchedKind(ResourceKind.STORAGE_CLASS, Shape.STORAGE_CLASS);
  public static final WatchedKind NODE = new WatchedKind(ResourceKind.NODE, Shape.NODE);
  public static final WatchedKind VOLUME_ATTACHMENT =
      new WatchedKind(ResourceKind.VOLUME_ATTACHMENT, Shape.VOLUME_ATTACHMENT);
  public static final WatchedKind FENCE = new WatchedKind(ResourceKind.CONFIG_MAP, Shape.FENCE);

  private static final List<WatchedKind> ALL =
      Stream.of(
              Stream.of(
                  VIRTUAL_MACHINE,
                  VIRTUAL_MACHINE_INSTANCE,
                  LAUNCHER_POD,
                  PERSISTENT_VOLUME_CLAIM,
                  PERSISTENT_VOLUME,
                  STORAGE_CLASS,
                  NODE,
                  VOLUME_ATTACHMENT,
                  FENCE),
              ResourceKind.CONFIGURATION.stream()
                  .map(kind -> new WatchedKind(kind, Shape.CONFIGURATION)),
              CustomKind.ALL.stream()
                  .map(kind ->
                      new WatchedKind(kind.resource(), Shape.CUSTOM_RESOURCE, kind.traits())))
          .flatMap(kinds -> kinds)
          .toList();

  public static final WatchedKind DRBD_VOLUME = of(ResourceKind.DRBD_VOLUME);
  public static final WatchedKind PROTECTION_REQUEST = of(ResourceKind.PROTECTION_REQUEST);

  private final ResourceKind resource;
  private final Shape shape;
  private final Set<Trait> traits;

  private WatchedKind(ResourceKind resource, Shape shape) {
    this(resource, shape, Set.of(Trait.AT_SITES));
  }

  private WatchedKind(ResourceKind resource, Shape shape, Set<Trait> traits) {
    this.resource = resource;
    this.shape = shape;
    this.traits = traits;
  }

  public static List<WatchedKind> all() {
    return ALL;
  }

  /** The watched kind of a resource. For ConfigMaps, that is the fence. */
  public static WatchedKind of(ResourceKind resource) {
    return ALL.stream().filter(kind -> kind.resource.equals(resource)).findFirst().orElseThrow();
  }

  public static List<WatchedKind> ofWorkloadCluster() {
    return ALL.stream().filter(kind -> kind.traits.contains(Trait.AT_SITES)).toList();
  }

  public static List<WatchedKind> ofQuorumCluster() {
    return ALL.stream().filter(kind -> kind.shape == Shape.CUSTOM_RESOURCE).toList();
  }

  public ResourceKind resource() {
    return resource;
  }

  Shape shape() {
    return shape;
  }

  /** Whether facts of this kind carry the object's resourceVersion. */
  public boolean versioned() {
    return switch (shape) {
      case VIRTUAL_MACHINE_INSTANCE, LAUNCHER_POD, NODE, VOLUME_ATTACHMENT -> false;
      case VIRTUAL_MACHINE,
          PERSISTENT_VOLUME_CLAIM,
          PERSISTENT_VOLUME,
          STORAGE_CLASS,
          FENCE,
          CONFIGURATION,
          CUSTOM_RESOURCE ->
          true;
    };
  }

  /** Whether only metadata is read, and no safety check depends on the absence of its objects. */
  public boolean isConfiguration() {
    return shape == Shape.CONFIGURATION;
  }

  /**
   * Whether a safety check may rely on the absence of its objects, so that all of them must be
   * known. A cluster with an incomplete list of such a kind counts as unreachable, and no VM starts
   * there. Other kinds are therefore excluded: a tenant may lack permission to list them, and no
   * check needs the alias CRDs.
   */
  public boolean isNeeded() {
    return !isConfiguration() && !traits.contains(Trait.OPTIONAL) && !traits.contains(Trait.ALIAS);
  }

  /** Whether only deployments with the DRBD Operator have objects of this kind. */
  public boolean isOfDrbdOperator() {
    return traits.contains(Trait.DRBD_OPERATOR);
  }

  /** Whether the kind is cluster-scoped and read by {@code CommonObjects}. */
  public boolean isCommon() {
    return !resource.namespaced() && !isConfiguration();
  }

  /** Whether an object of this name belongs to this kind. Two kinds share ConfigMaps. */
  public boolean covers(String name) {
    return !resource.equals(ResourceKind.CONFIG_MAP)
        || name.equals(ApiGroups.FENCE) == (shape == Shape.FENCE);
  }

  @Override
  public String toString() {
    return shape == Shape.FENCE ? "fence" : resource.qualified();
  }
}
