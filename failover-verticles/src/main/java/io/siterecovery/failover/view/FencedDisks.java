package io.siterecovery.failover.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the PVCs of a namespace at one site that lead to a disk of both sites, so that the fence
 * has to list them unless this site owns the disk.
 *
 * <p>The fence goes by name, and a name alone shows nothing: a user may have an unrelated PVC of
 * the same name at the standby site, whose pods must keep working.
 */
public record FencedDisks(TenantView view, String site, String otherSite, String namespace) {

  /**
   * The {@link FenceEntries} for one PVC of a VM: that PVC, any other one for the same DRBD
   * resource, and the PVCs underneath a disk of the DRBD Operator.
   */
  Stream<String> of(String claim) {
    List<PersistentVolumeFact> volumes = volumes(site, claim);
    boolean mayBeSynced = volumes.isEmpty() && !isBound(claim);
    if (!mayBeSynced && !isCopy(claim) && !isFenced(claim) && shared(volumes).findAny().isEmpty()) {
      return Stream.empty();
    }
    Stream<String> claims =
        Stream.concat(
            Stream.of(claim),
            shared(volumes).flatMap(resource -> view.claimsOf(site, namespace, resource).stream()));
    return Stream.concat(
        claims.map(FenceEntries::ofClaim),
        volumes.stream().anyMatch(PersistentVolumeFact::replicatedByOperator)
            ? drbdVolumes(site)
                .filter(status -> status.path("frontendPVC").asText().equals(claim))
                .flatMap(FencedDisks::ofDrbdVolume)
            : Stream.empty());
  }

  /** The entries of a disk of the DRBD Operator. Another operator's pods cannot be told apart. */
  public static Stream<String> ofDrbdVolume(JsonNode status) {
    String resource = status.path("drbdResource").asText();
    Stream<String> underneath =
        OperatorModel.owns(resource)
            ? Stream.of(status.path("backingPVC").asText(), OperatorModel.metadataClaim(resource))
            : Stream.empty();
    return Stream.concat(
            Stream.of(FenceEntries.ofClaim(status.path("frontendPVC").asText())),
            underneath.map(FenceEntries::ofBacking))
        .filter(entry -> !FenceEntries.name(entry).isEmpty());
  }

  /** Whether a pod at each site could still open the disk of this entry. */
  boolean opensAtBothSites(String entry) {
    Set<String> replicated =
        drbdVolumes(otherSite)
            .map(status -> status.path("drbdResource").asText())
            .collect(Collectors.toSet());
    return drbdVolumes(site)
            .filter(status -> replicated.contains(status.path("drbdResource").asText()))
            .flatMap(FencedDisks::ofDrbdVolume)
            .anyMatch(entry::equals)
        || (FenceEntries.isClaim(entry) && hasCounterpart(FenceEntries.name(entry)));
  }

  /**
   * A copy and its original count whatever their volumes say, because a volume may only be missing
   * for the moment, or from the view.
   */
  private boolean hasCounterpart(String claim) {
    List<PersistentVolumeClaimFact> both =
        Stream.of(site, otherSite).flatMap(cluster -> pvc(cluster, claim).stream()).toList();
    return (both.size() == 2 && both.stream().anyMatch(FencedDisks::isCopy))
        || shared(volumes(site, claim)).flatMap(this::claimsInUse).findAny().isPresent();
  }

  /** A deleted PVC leaves its name in its retained volume, and may have a successor. */
  private Stream<String> claimsInUse(String resource) {
    return view.claimsOf(otherSite, namespace, resource).stream()
        .filter(claim -> pvc(otherSite, claim).isPresent())
        .filter(claim -> resources(volumes(otherSite, claim)).anyMatch(resource::equals));
  }

  /** The DRBD resources of these volumes for which the other site has a volume too. */
  private Stream<String> shared(List<PersistentVolumeFact> volumes) {
    return resources(volumes)
        .filter(resource -> !view.claimsOf(otherSite, namespace, resource).isEmpty());
  }

  private static Stream<String> resources(List<PersistentVolumeFact> volumes) {
    return volumes.stream()
        .filter(pv -> pv.replicatedByOperator() || CsiDriver.NAME.equals(pv.driver()))
        .flatMap(pv -> Stream.ofNullable(pv.volumeHandle()))
        .map(handle -> VolumeHandle.of(handle).resource());
  }

  /** The volume of a PVC, or those that are reserved for it. */
  private List<PersistentVolumeFact> volumes(String cluster, String claim) {
    return pvc(cluster, claim)
        .map(PersistentVolumeClaimFact::volumeName)
        .map(Set::of)
        .orElseGet(() -> view.volumesFor(cluster, namespace, claim))
        .stream()
        .flatMap(name ->
            view
                .get(PersistentVolumeFact.class, cluster, ResourceKind.PERSISTENT_VOLUME, "", name)
                .stream())
        .toList();
  }

  private boolean isBound(String claim) {
    return pvc(site, claim).filter(pvc -> pvc.phase().equals("Bound")).isPresent();
  }

  /** Our copy, or a name that is free for one. */
  private boolean isCopy(String claim) {
    return pvc(site, claim).map(FencedDisks::isCopy).orElse(true);
  }

  private static boolean isCopy(PersistentVolumeClaimFact pvc) {
    return pvc.meta().annotations().containsKey(ApiGroups.COPY_OF);
  }

  private boolean isFenced(String claim) {
    return view.fence(site, namespace)
        .filter(fence -> fence.claims().containsKey(FenceEntries.ofClaim(claim)))
        .isPresent();
  }

  private Optional<PersistentVolumeClaimFact> pvc(String cluster, String claim) {
    return view.get(
        PersistentVolumeClaimFact.class,
        cluster,
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        namespace,
        claim);
  }

  private Stream<JsonNode> drbdVolumes(String cluster) {
    return view.list(cluster, ResourceKind.DRBD_VOLUME, namespace).values().stream()
        .map(fact -> ((CustomResourceFact) fact).status());
  }
}
