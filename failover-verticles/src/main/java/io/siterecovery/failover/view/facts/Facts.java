package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import org.jspecify.annotations.Nullable;

/** Reads the properties that all facts about objects have in common. */
public final class Facts {

  public static @Nullable ObjectMeta meta(ClusterFact fact) {
    return switch (fact) {
      case VirtualMachineFact f -> f.meta();
      case VirtualMachineInstanceFact f -> f.meta();
      case LauncherPodFact f -> f.meta();
      case PersistentVolumeClaimFact f -> f.meta();
      case PersistentVolumeFact f -> f.meta();
      case StorageClassFact f -> f.meta();
      case NodeFact f -> f.meta();
      case VolumeAttachmentFact f -> f.meta();
      case FenceFact f -> f.meta();
      case ConfigurationFact f -> f.meta();
      case CustomResourceFact f -> f.meta();
      case ReachabilityFact _ -> null;
    };
  }

  public static FactKey key(ObjectRef ref) {
    return new FactKey(ref.cluster(), ref.kind().qualified(), ref.namespace(), ref.name());
  }

  /** The resourceVersion as a number; -1 if it is none. */
  static long version(ClusterFact fact) {
    ObjectMeta meta = meta(fact);
    return meta == null ? -1 : version(meta.resourceVersion());
  }

  static long version(String resourceVersion) {
    if (resourceVersion.isEmpty()) {
      return -1;
    }
    try {
      return Long.parseLong(resourceVersion);
    } catch (NumberFormatException opaque) {
      return -1;
    }
  }

  private Facts() {}
}
