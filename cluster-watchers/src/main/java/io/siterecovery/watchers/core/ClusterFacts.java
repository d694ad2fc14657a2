package io.siterecovery.watchers.core;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which objects of a cluster belong to the tenant. Namespaced objects belong to the owner
 * of their namespace, PersistentVolumes to the owner of their PVC, and VolumeAttachments to the
 * owner of their volume. Nodes and StorageClasses belong to all tenants.
 *
 * <p>An attachment may be seen before its volume, so attachments without a known owner are
 * remembered.
 */
public final class ClusterFacts {

  /**
   * A fact to publish.
   *
   * @param fact null: the object is gone or no longer the tenant's
   */
  public record Change(
      WatchedKind kind, String namespace, String name, @Nullable ClusterFact fact) {}

  private final Predicate<String> ownsNamespace;
  private final Map<String, Boolean> volumes = new HashMap<>();
  private final Map<String, VolumeAttachmentFact> attachments = new HashMap<>();
  private final Set<String> departedVolumes = new HashSet<>();

  public ClusterFacts(Predicate<String> ownsNamespace) {
    this.ownsNamespace = ownsNamespace;
  }

  /** The facts to publish after an observation; empty if the object is not the tenant's. */
  public List<Change> observed(WatchedKind kind, String namespace, String name, ClusterFact fact) {
    return switch (fact) {
      case PersistentVolumeFact volume -> volume(name, volume);
      case VolumeAttachmentFact attachment -> {
        attachments.put(name.intern(), interned(attachment));
        yield List.of(attachment(name, attachment));
      }
      default ->
          kind.resource().namespaced() && !ownsNamespace.test(namespace)
              ? List.of()
              : List.of(new Change(kind, namespace, name, fact));
    };
  }

  public List<Change> vanished(WatchedKind kind, String namespace, String name) {
    if (kind == WatchedKind.PERSISTENT_VOLUME && volumes.containsKey(name)) {
      // Its attachments remain, because they show where the volume may still be open.
      departedVolumes.add(name);
      forgetIfUnattached(name);
    } else if (kind == WatchedKind.VOLUME_ATTACHMENT) {
      VolumeAttachmentFact gone = attachments.remove(name);
      if (gone != null) {
        forgetIfUnattached(gone.volume());
      }
    }
    return List.of(new Change(kind, namespace, name, null));
  }

  /** Interns the names, which also occur in many other facts. */
  private static VolumeAttachmentFact interned(VolumeAttachmentFact attachment) {
    return new VolumeAttachmentFact(
        attachment.meta(),
        attachment.volume().intern(),
        attachment.node().intern(),
        attachment.attached());
  }

  /** Whether a volume is known to be the tenant's. */
  public boolean ownsVolume(String name) {
    return volumes.getOrDefault(name, false);
  }

  private void forgetIfUnattached(String volume) {
    if (departedVolumes.contains(volume)
        && attachments.values().stream().noneMatch(at -> at.volume().equals(volume))) {
      departedVolumes.remove(volume);
      volumes.remove(volume);
    }
  }

  private List<Change> volume(String name, PersistentVolumeFact volume) {
    boolean ours = volume.claimNamespace() != null && ownsNamespace.test(volume.claimNamespace());
    departedVolumes.remove(name);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change(WatchedKind.PERSISTENT_VOLUME, "", name, ours ? volume : null));
    Boolean before = volumes.put(name.intern(), ours);
    if (before == null || before != ours) {
      attachments.forEach((attachmentName, attachment) -> {
        if (attachment.volume().equals(name)) {
          changes.add(attachment(attachmentName, attachment));
        }
      });
    }
    return changes;
  }

  private Change attachment(String name, VolumeAttachmentFact attachment) {
    boolean ours = ownsVolume(attachment.volume());
    return new Change(WatchedKind.VOLUME_ATTACHMENT, "", name, ours ? attachment : null);
  }
}
