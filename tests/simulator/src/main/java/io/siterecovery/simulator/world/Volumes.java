package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.Optional;

/**
 * Finds the DRBD resource behind a PVC on one cluster. It usually has the PVC's name. When disks
 * are recreated, this class acts as the Kubernetes volume controller: it binds PVCs and PVs that
 * are reserved for each other, whether or not a VM uses them.
 */
final class Volumes {

  private static final long SOON = 20 * EventQueue.MILLI;

  private final ApiServer server;
  private final EventQueue events;
  private boolean played;
  private boolean waking;

  Volumes(ApiServer server, EventQueue events) {
    this.server = server;
    this.events = events;
  }

  void play() {
    played = true;
    server.listen(change -> {
      ResourceKind kind = change.key().kind();
      if (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
          || kind.equals(ResourceKind.PERSISTENT_VOLUME)) {
        wake();
      }
    });
    wake();
  }

  /** The DRBD resource behind a PVC; empty while the PVC is unbound. */
  Optional<String> behind(Machine machine, String claim) {
    Optional<Stored> copy = copied(machine, claim);
    if (copy.isPresent()) {
      return volume(copy.get().text("spec", "volumeName"))
          .map(pv -> pv.text("spec", "csi", "volumeHandle"));
    }
    if (!played) {
      return Optional.of(machine.resource(claim));
    }
    return server
        .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim)
        .filter(pvc -> pvc.text("status", "phase").equals("Bound"))
        .flatMap(pvc -> volume(pvc.text("spec", "volumeName")))
        .map(pv -> pv.text("spec", "csi", "volumeHandle"));
  }

  /** Whether the PVC is bound to a local volume, which needs no VolumeAttachment. */
  boolean isLocal(Machine machine, String claim) {
    return server
        .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim)
        .flatMap(pvc -> volume(pvc.text("spec", "volumeName")))
        .filter(pv -> pv.at("spec", "local").isObject())
        .isPresent();
  }

  /** Binds the PVC of a starting VM, unless it is already bound. */
  void bind(Machine machine, String claim) {
    if (!played && copied(machine, claim).isEmpty()) {
      bound(
          new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim),
          machine.resource(claim));
    }
  }

  /** The PVC of a test failover or a restore, which names its volume. */
  private Optional<Stored> copied(Machine machine, String claim) {
    String used = pvcInSpec(machine, claim);
    return server
        .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), used)
        .filter(pvc ->
            !used.equals(claim) || !pvc.text("metadata", "labels", ApiGroups.TEST_LABEL).isEmpty());
  }

  /** A VM's volumes have the names of its first PVCs. */
  private String pvcInSpec(Machine machine, String claim) {
    return server.get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name()).stream()
        .flatMap(vm -> vm.at("spec", "template", "spec", "volumes").valueStream())
        .filter(volume -> volume.path("name").asText().equals(claim))
        .map(volume -> volume.at("/persistentVolumeClaim/claimName").asText(claim))
        .findFirst()
        .orElse(claim);
  }

  private void bound(ObjectKey claim, String volume) {
    server.update(
        Author.SYSTEM,
        claim,
        tree -> {
          ((ObjectNode) tree.get("spec")).put("volumeName", volume);
          tree.withObject("/status").put("phase", "Bound");
        });
  }

  private void wake() {
    if (!waking) {
      waking = true;
      events.after(
          SOON,
          () -> {
            waking = false;
            control();
          });
    }
  }

  private void control() {
    server.list(ResourceKind.PERSISTENT_VOLUME, "").forEach(this::settle);
    server
        .list(ResourceKind.PERSISTENT_VOLUME_CLAIM, null)
        .filter(pvc -> !pvc.text("status", "phase").equals("Bound"))
        .forEach(this::findVolume);
  }

  /**
   * Sets the phase of a PV: Available until its PVC is bound, and Released after the PVC is
   * deleted.
   */
  private void settle(Stored volume) {
    JsonNode ref = volume.at("spec", "claimRef");
    String uid = ref.path("uid").asText();
    Optional<Stored> bound =
        claim(ref)
            .filter(c -> c.text("spec", "volumeName").equals(volume.key().name()))
            .filter(c -> c.text("status", "phase").equals("Bound"))
            .filter(c -> uid.isEmpty() || uid.equals(c.uid()));
    bound.ifPresent(c -> keepFor(volume, c));
    phase(volume, bound.isPresent() ? "Bound" : uid.isEmpty() ? "Available" : "Released");
  }

  private void keepFor(Stored volume, Stored claim) {
    server.update(
        Author.SYSTEM,
        volume.key(),
        tree -> tree.withObject("/spec/claimRef").put("uid", claim.uid()));
  }

  private void findVolume(Stored claim) {
    Optional<Stored> kept =
        server
            .list(ResourceKind.PERSISTENT_VOLUME, "")
            .filter(pv -> pv.text("status", "phase").equals("Available"))
            .filter(pv -> isKeptFor(pv, claim))
            .findFirst();
    kept.ifPresentOrElse(
        pv -> {
          keepFor(pv, claim);
          bound(claim.key(), pv.key().name());
        },
        () -> phase(claim, "Pending"));
  }

  private static boolean isKeptFor(Stored volume, Stored claim) {
    String wanted = claim.text("spec", "volumeName");
    return volume.text("spec", "claimRef", "namespace").equals(claim.key().namespace())
        && volume.text("spec", "claimRef", "name").equals(claim.key().name())
        && (wanted.isEmpty() || wanted.equals(volume.key().name()));
  }

  private Optional<Stored> claim(JsonNode ref) {
    return server.get(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        ref.path("namespace").asText(),
        ref.path("name").asText());
  }

  private Optional<Stored> volume(String name) {
    return server.get(ResourceKind.PERSISTENT_VOLUME, "", name);
  }

  private void phase(Stored object, String phase) {
    server.update(
        Author.SYSTEM, object.key(), tree -> tree.withObject("/status").put("phase", phase));
  }
}
