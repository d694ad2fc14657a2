package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Simulates the CSI provisioners of one cluster: creates a volume as its storage class says, and
 * deletes such a volume after its PVC if the reclaim policy is {@code Delete}. It also keeps the
 * finalizer that protects its LINSTOR volumes.
 */
record Provisioner(ClusterApi api, ClusterView view, DrbdWorld drbd) {

  private static final String VOLUMES = "/api/v1/persistentvolumes";

  /** Real provisioners set this attribute too. Volumes that tests create by hand lack it. */
  private static final String IDENTITY = "storage.kubernetes.io/csiProvisionerIdentity";

  private static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
  private static final String PROTECTION = "kubernetes.io/pv-protection";

  /** Real controllers need a moment, in which clients see the volume as Terminating. */
  private static final Duration TERMINATING = Duration.ofSeconds(2);

  /** Whether LINSTOR's CSI driver attaches the volume on a node without a replica. */
  static boolean allowsRemoteAccess(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return isLinstorVolume(volume)
        || (csi != null
            && Disk.LINSTOR.equals(csi.getDriver())
            && "true"
                .equals(csi.getVolumeAttributes().get(Disk.LINSTOR + "/remote-access-policy")));
  }

  /** Whether it is a LINSTOR volume of this provisioner, or a copy of one. */
  static boolean isLinstorVolume(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi != null
        && Disk.LINSTOR.equals(csi.getDriver())
        && "sandbox".equals(csi.getVolumeAttributes().get(IDENTITY));
  }

  /** Does what follows when the first pod of an unbound PVC is scheduled. */
  void consume(PersistentVolumeClaim claim, String node) throws IOException, InterruptedException {
    if (DataVolumes.isOfCdi(claim)) {
      new DataVolumes(api, view).selectNode(claim, node);
    } else {
      provision(claim, node);
    }
  }

  /** Creates the PVC's volume, if its class exists. The binder does the rest. */
  void provision(PersistentVolumeClaim claim, String node)
      throws IOException, InterruptedException {
    String path = "/apis/storage.k8s.io/v1/storageclasses/";
    Response found = ClusterApi.await(api.get(path + claim.getSpec().getStorageClassName()));
    if (!found.ok()) {
      return;
    }
    StorageClass storageClass = api.read(found, StorageClass.class);
    if (storageClass.getProvisioner().equals(Disk.LINSTOR) && !drbd.hasController()) {
      return;
    }
    String name = "pvc-" + claim.getMetadata().getUid();
    String handle = name;
    drbd.manual.sizes.put(drbd.disk(node, name), bytes(claim));
    if (storageClass.getProvisioner().equals(Disk.LINSTOR) && group(claim).isPresent()) {
      handle = member(claim, storageClass, node).toString();
    } else if (storageClass.getProvisioner().equals(Disk.LINSTOR) && !drbd.exists(name)) {
      create(name, List.of(bytes(claim)), storageClass, node);
      drbd.linstor()
          .createdFor(name, claim.getMetadata().getNamespace(), claim.getMetadata().getName());
    }
    Response created =
        ClusterApi.await(api.create(VOLUMES, volume(name, handle, claim, storageClass)));
    if (created.ok()) {
      view.volumes.wrote(api.read(created, PersistentVolume.class));
    }
  }

  /**
   * The PVC's volume in the resource of its consistency group. The DRBD model cannot add a volume
   * to a resource, so the group's PVCs must all exist by now. As in linstor-csi, the numbers do not
   * follow the order of their names.
   */
  private Disk.DrbdVolume member(
      PersistentVolumeClaim claim, StorageClass storageClass, String node) {
    String group = group(claim).orElseThrow();
    String name = "cg-" + UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8));
    List<PersistentVolumeClaim> members =
        view.claims.all().stream()
            .filter(other -> group(other).equals(Optional.of(group)))
            .sorted(Comparator.comparing(Provisioner::name).reversed())
            .toList();
    synchronized (drbd) {
      if (!drbd.exists(name)) {
        create(name, members.stream().map(Provisioner::bytes).toList(), storageClass, node);
        drbd.linstor().createdForGroup(name, group);
      }
    }
    return new Disk.DrbdVolume(
        name, members.stream().map(Provisioner::name).toList().indexOf(name(claim)));
  }

  static Optional<String> group(PersistentVolumeClaim claim) {
    return Optional.ofNullable(
            claim.getMetadata().getLabels().get(Disk.LINSTOR + "/consistency-group"))
        .map(label -> claim.getMetadata().getNamespace() + "/" + label);
  }

  private static String name(PersistentVolumeClaim claim) {
    return claim.getMetadata().getName();
  }

  private static long bytes(PersistentVolumeClaim claim) {
    return Quantity.getAmountInBytes(claim.getSpec().getResources().getRequests().get("storage"))
        .longValue();
  }

  private void create(String name, List<Long> bytes, StorageClass storageClass, String node) {
    drbd.linstor().createdWithoutForcedSync(name);
    drbd.linstor()
        .createdReplica(
            name, parameter(storageClass, "forceinitialsync").filter("true"::equals).isPresent());
    drbd.create(resource(name, bytes, storageClass, node));
  }

  /** The first replica is on the consumer's node, and the others at the other site. */
  private ResourceDefinition resource(
      String name, List<Long> bytes, StorageClass storageClass, String node) {
    List<String> others =
        drbd.nodes().stream()
            .filter(other -> !drbd.siteOf(other).equals(drbd.siteOf(node)))
            .filter(drbd::hasModule)
            .sorted(Comparator.comparingLong(other -> -nodesAtSiteOf(other)))
            .toList();
    int count = Integer.parseInt(parameter(storageClass, "placementcount").orElse("1"));
    var requested =
        new ResourceDefinition(
            name,
            bytes,
            Stream.concat(Stream.of(node), others.stream()).limit(count).toList(),
            List.of(),
            new Options(Protocol.C, Quorum.OFF));
    return parameter(storageClass, "resource/quorum").filter("off"::equals).isPresent()
        ? requested
        : LinstorController.complete(requested, others.reversed(), 0);
  }

  /** A site with a single node only breaks ties. */
  private long nodesAtSiteOf(String node) {
    return drbd.nodes().stream().filter(n -> drbd.siteOf(n).equals(drbd.siteOf(node))).count();
  }

  private static Optional<String> parameter(StorageClass storageClass, String ending) {
    return storageClass.getParameters().entrySet().stream()
        .filter(one -> one.getKey().toLowerCase(Locale.ROOT).endsWith(ending))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static PersistentVolume volume(
      String name, String handle, PersistentVolumeClaim claim, StorageClass storageClass) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(name)
        .addToAnnotations(PROVISIONED_BY, storageClass.getProvisioner())
        .endMetadata()
        .withNewSpec()
        .withStorageClassName(storageClass.getMetadata().getName())
        .withPersistentVolumeReclaimPolicy(storageClass.getReclaimPolicy())
        .withVolumeMode(claim.getSpec().getVolumeMode())
        .withAccessModes(claim.getSpec().getAccessModes())
        .withCapacity(claim.getSpec().getResources().getRequests())
        .withNewCsi()
        .withDriver(storageClass.getProvisioner())
        .withVolumeHandle(handle)
        .addToVolumeAttributes(IDENTITY, "sandbox")
        .endCsi()
        .withNewClaimRef()
        .withNamespace(claim.getMetadata().getNamespace())
        .withName(claim.getMetadata().getName())
        .withUid(claim.getMetadata().getUid())
        .endClaimRef()
        .endSpec()
        .build();
  }

  /** Does what is due for a volume. False if it must be called again. */
  boolean reconcile(PersistentVolume volume) throws IOException, InterruptedException {
    var csi = volume.getSpec().getCsi();
    Quantity size = volume.getSpec().getCapacity().get("storage");
    if (csi != null && DrbdOperator.PLAIN_DRIVER.equals(csi.getDriver()) && size != null) {
      String device = drbd.disk("", volume.getMetadata().getName());
      drbd.manual.sizes.put(device, Quantity.getAmountInBytes(size).longValue());
    }
    return reclaim(volume) && (!isLinstorVolume(volume) || protect(volume));
  }

  /** Adds the finalizer, and removes it from a deleted volume that is no longer bound. */
  private boolean protect(PersistentVolume volume) throws IOException, InterruptedException {
    var metadata = volume.getMetadata();
    List<String> finalizers = new ArrayList<>(metadata.getFinalizers());
    if (!KubeVirt.isDeleting(volume)) {
      if (finalizers.contains(PROTECTION)) {
        return true;
      }
      finalizers.add(PROTECTION);
    } else if (isIn("Bound", volume) || !finalizers.remove(PROTECTION)) {
      return true;
    } else if (Instant.parse(metadata.getDeletionTimestamp())
        .plus(TERMINATING)
        .isAfter(Instant.now())) {
      return false;
    }
    Map<String, ?> change =
        Map.of("resourceVersion", metadata.getResourceVersion(), "finalizers", finalizers);
    String path = VOLUMES + "/" + metadata.getName();
    Response response = ClusterApi.await(api.merge(path, Map.of("metadata", change)));
    return response.ok() || response.missing();
  }

  private static boolean isIn(String phase, PersistentVolume volume) {
    return volume.getStatus() != null && phase.equals(volume.getStatus().getPhase());
  }

  /** Deletes a released volume with its data, at all sites. False while it is in use. */
  private boolean reclaim(PersistentVolume volume) throws IOException, InterruptedException {
    var spec = volume.getSpec();
    if (spec.getCsi() == null
        || !(spec.getCsi().getVolumeAttributes().containsKey(IDENTITY)
            || Disk.LINSTOR.equals(volume.getMetadata().getAnnotations().get(PROVISIONED_BY)))
        || !"Delete".equals(spec.getPersistentVolumeReclaimPolicy())
        || !isIn("Released", volume)) {
      return true;
    }
    try {
      Disk.drbd(volume).ifPresent(below -> drbd.delete(below.resource()));
    } catch (IllegalStateException open) {
      return false;
    }
    String path = VOLUMES + "/" + volume.getMetadata().getName();
    Response response = ClusterApi.await(api.delete(path, volume.getMetadata().getUid()));
    return response.ok() || response.missing();
  }
}
