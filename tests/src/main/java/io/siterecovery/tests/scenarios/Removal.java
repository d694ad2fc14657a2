package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Removes the suite's VMs from a user's clusters, in whatever state a run has left them. Each step
 * returns what it still waits for, and can be repeated.
 */
final class Removal {

  private static final List<ResourceKind> LABELED =
      List.of(
          ResourceKind.PROTECTION_GROUP,
          ResourceKind.VIRTUAL_MACHINE,
          ResourceKind.PERSISTENT_VOLUME_CLAIM,
          ResourceKind.SECRET);

  private record Volume(Site site, String name, String vm) {}

  private final Testbed bed;
  private final Clusters clusters;
  private final Set<Volume> volumes = new HashSet<>();

  Removal(Testbed bed) {
    this.bed = bed;
    clusters = bed.clusters();
  }

  /**
   * Removes the VMs that have the suite's label, and returns what is left at the time limit.
   *
   * @param kept whether to keep the VM with this value of the label
   */
  Map<String, String> removeAll(Predicate<String> kept) {
    Session session = bed.session();
    Map<String, String> left = new TreeMap<>();
    Set<String> names = new TreeSet<>();
    session.holdsWithin(
        session.pace().limit(),
        () -> {
          Map<String, String> now = new TreeMap<>();
          try {
            names.addAll(labeled(kept));
            for (String name : names) {
              remove(name).ifPresent(why -> now.put(name, why));
            }
          } catch (Failure e) {
            now.put("the suite's VMs", e.sentence());
          }
          now.forEach((name, why) -> {
            if (!why.equals(left.get(name))) {
              session.log("  removal of %s waits: %s".formatted(name, why));
            }
          });
          left.clear();
          left.putAll(now);
          return left.isEmpty();
        });
    if (left.isEmpty() && !names.isEmpty()) {
      session.log("removed " + String.join(", ", names));
    }
    return left;
  }

  /** The primary site has the originals, which are deleted last. */
  private List<String> labeled(Predicate<String> kept) {
    return LABELED.stream()
        .flatMap(kind -> clusters.list(Site.PRIMARY, kind).stream())
        .filter(object -> !TestVm.fingerprint(object).isEmpty())
        .filter(object -> !kept.test(TestVm.fingerprint(object)))
        .map(TestVm::owner)
        .toList();
  }

  /** Deletes the group, waits until the product has let go, and then ends the replication. */
  Optional<String> unprotect(String name) {
    return deleteGroup(name).or(() -> release(name));
  }

  /**
   * The VMs go before the release, which would leave the original of a group at the DR site fenced.
   * The DR site's disks go first, because the original volume takes the data with it. The Secret
   * goes last, because it tells the next run of a VM whose PVCs went with it.
   */
  private Optional<String> remove(String name) {
    return deleteGroup(name)
        .or(() -> atBothSites(site -> deleteVm(site, name)))
        .or(() -> release(name))
        .or(() -> atBothSites(site -> deleteDisks(site, name)))
        .or(() -> atBothSites(site -> deleteSecret(site, name)));
  }

  private Optional<String> atBothSites(Function<Site, Optional<String>> deletion) {
    for (Site site : List.of(Site.DR, Site.PRIMARY)) {
      Optional<String> left = deletion.apply(site);
      if (left.isPresent()) {
        return left.map(what -> what + " is being deleted at " + clusters.name(site));
      }
    }
    return Optional.empty();
  }

  private Optional<String> deleteGroup(String name) {
    if (Stream.of(Site.values()).anyMatch(site -> has(site, ResourceKind.PROTECTION_GROUP, name))) {
      Optional<String> running =
          bed.groups().failovers().stream()
              .filter(f -> f.at("/spec/protectionGroup").asText().equals(name))
              .filter(failover -> !Groups.hasEnded(failover))
              .map(failover -> "the Failover " + Clusters.name(failover) + " is running")
              .findFirst();
      if (running.isPresent()) {
        return running;
      }
      Program.Result result = bed.pgctl().runToEnd("delete protectiongroup " + name + " --yes");
      return Optional.of(result.code() == 0 ? "the group was deleted" : result.output());
    }
    return Optional.empty();
  }

  private Optional<String> release(String name) {
    String ownership =
        ApiServer.path(
            ResourceKind.GROUP_OWNERSHIP,
            clusters.deploymentNamespace(),
            clusters.namespace() + "." + name);
    // After a failover, the record stays for its history.
    if (clusters
        .quorum()
        .find(ownership)
        .filter(o -> !o.at("/spec/holder/unclaimed").asBoolean())
        .isPresent()) {
      return Optional.of("the control plane releases a VM a minute after its group is deleted");
    }
    Optional<JsonNode> request =
        clusters
            .quorum()
            .find(request(clusters, name))
            .filter(r -> r.at("/spec/vmNamespace").asText().equals(clusters.namespace()));
    if (request.filter(found -> !isDeleting(found)).isPresent()) {
      Clusters.delete(clusters.quorum(), request(clusters, name));
    }
    return request.map(
        r -> "the ProtectionRequest is being deleted: " + r.at("/status/message").asText());
  }

  /** The path of the ProtectionRequest that {@code pgctl protect} creates. */
  static String request(Clusters clusters, String vm) {
    return ApiServer.path(
        ResourceKind.PROTECTION_REQUEST, clusters.deploymentNamespace(), "protect-" + vm);
  }

  /** The PVCs of either guest, and the one that holds the DRBD Operator's replica. */
  private static List<String> pvcNames(String vm) {
    return Stream.concat(Stream.of(vm, vm + "-backing"), LinuxVm.claims(vm).stream()).toList();
  }

  /** Whether this DRBDVolume replicates a disk of the VM. */
  static boolean isReplicaOf(JsonNode object, String vm) {
    return object.at("/metadata/labels").path(ApiGroups.PROTECTED_VM).asText().equals(vm);
  }

  private Optional<String> deleteVm(Site site, String name) {
    List<String> left = new ArrayList<>();
    left.addAll(delete(site, ResourceKind.VIRTUAL_MACHINE, vm -> Clusters.name(vm).equals(name)));
    left.addAll(
        delete(
            site, ResourceKind.LIVE_MIGRATION, m -> m.at("/spec/vmiName").asText().equals(name)));
    left.addAll(delete(site, ResourceKind.POD, pod -> Clusters.name(pod).equals(name + "-fill")));
    if (has(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, name)) {
      left.add("the VMI");
    }
    return left.stream().findFirst();
  }

  private Optional<String> deleteDisks(Site site, String name) {
    // The DRBD Operator leaves the other site's replica to the user, and removes its labels.
    Predicate<JsonNode> isOurs = pvc -> pvcNames(name).contains(Clusters.name(pvc));
    // The PVC of a DataVolume goes with its VM, so only the volume can still name it.
    clusters.list(site, ResourceKind.PERSISTENT_VOLUME).stream()
        .filter(pv -> pv.at("/spec/claimRef/namespace").asText().equals(clusters.namespace()))
        .filter(pv -> pvcNames(name).contains(pv.at("/spec/claimRef/name").asText()))
        .map(pv -> new Volume(site, Clusters.name(pv), name))
        .filter(volume -> !volumes.contains(volume))
        .forEach(this::reclaim);
    return delete(site, ResourceKind.PERSISTENT_VOLUME_CLAIM, isOurs).stream()
        .findFirst()
        .or(() ->
            volumes.stream()
                .filter(v -> v.site() == site && v.vm().equals(name))
                .filter(v -> has(site, ResourceKind.PERSISTENT_VOLUME, v.name()))
                .map(volume -> "PersistentVolume " + volume.name())
                .findFirst());
  }

  private Optional<String> deleteSecret(Site site, String name) {
    return delete(
            site,
            ResourceKind.SECRET,
            secret -> Clusters.name(secret).equals(LinuxVm.secretName(name)))
        .stream()
        .findFirst();
  }

  /** Makes a volume go with its PVC, even if its class retains volumes. A copy owns no data. */
  private void reclaim(Volume volume) {
    ResourceKind kind = ResourceKind.PERSISTENT_VOLUME;
    Optional<JsonNode> found = clusters.find(volume.site(), kind, volume.name());
    if (found.filter(pv -> pv.at("/metadata/annotations").has(ApiGroups.COPY_OF)).isPresent()) {
      clusters.delete(volume.site(), kind, volume.name());
    } else if (found.isPresent()) {
      clusters.edit(
          volume.site(),
          kind,
          volume.name(),
          pv -> pv.withObject("/spec").put("persistentVolumeReclaimPolicy", "Delete"));
    }
    volumes.add(volume);
  }

  /** Returns the objects that were still there. */
  private List<String> delete(Site site, ResourceKind kind, Predicate<JsonNode> isOurs) {
    List<JsonNode> found = clusters.list(site, kind).stream().filter(isOurs).toList();
    found.stream()
        .filter(object -> !isDeleting(object))
        .forEach(object -> clusters.delete(site, kind, Clusters.name(object)));
    return found.stream().map(object -> kind.kind() + " " + Clusters.name(object)).toList();
  }

  private boolean has(Site site, ResourceKind kind, String name) {
    return clusters.find(site, kind, name).isPresent();
  }

  private static boolean isDeleting(JsonNode object) {
    return object.path("metadata").has("deletionTimestamp");
  }
}
