package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.EverydayTruth.PVCS;
import static io.siterecovery.tests.failover.EverydayTruth.VMS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.stream.IntStream;

/** What the owner of a VM does to it and to its disks with kubectl. */
record EverydayDisks(EverydayWorld world) {

  /** A plain PVC, an entry in {@code dataVolumeTemplates}, and a PVC that an import leaves. */
  static final List<String> STYLES = List.of("pvc", "template", "owned");

  private static final String STORAGE =
      "{accessModes: [ReadWriteMany], volumeMode: Block, storageClassName: %s, resources: {requests: {storage: 1Gi}}}";

  void create(EverydayVm vm, String style) {
    String root = vm.name + "-root";
    boolean isTemplate = style.equals("template");
    if (!isTemplate) {
      createClaim(vm, root);
      fill(vm, root);
    }
    String templates =
        "[{metadata: {name: %s}, spec: {source: {blank: {}}, pvc: %s}}]"
            .formatted(root, STORAGE.formatted(world.storageClass()));
    String manifest =
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: %s, namespace: %s}
        spec:
          runStrategy: Always
          dataVolumeTemplates: %s
          template:
            spec:
              domain:
                resources: {requests: {memory: 128Mi}}
                devices: {disks: [{name: root, disk: {bus: virtio}}]}
              volumes: [{name: root, %s: %s}}]
        """
            .formatted(
                vm.name,
                vm.namespace,
                isTemplate ? templates : "null",
                isTemplate ? "dataVolume: {name" : "persistentVolumeClaim: {claimName",
                root);
    // The fence of a retired VM of that name stays until its deleted group has released it.
    world.soon(() ->
        assertThat(world.at(vm.site).feed(manifest, "apply", "-f", "-").text())
            .containsAnyOf(" created", " configured", " unchanged")
            .doesNotContain("Error"));
    if (style.equals("owned")) {
      patch(
          vm,
          "pvc/" + root,
          """
          [{"op": "add", "path": "/metadata/ownerReferences", "value":
            [{"apiVersion": "kubevirt.io/v1", "kind": "VirtualMachine", "name": "%s", "uid": %s}]}]
          """
              .formatted(vm.name, stored(vm).at("/metadata/uid")));
    }
    world.awaitRunning(vm);
  }

  void createClaim(EverydayVm vm, String name) {
    world
        .at(vm.site)
        .apply(
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %s, namespace: %s}
            spec: %s
            """
                .formatted(name, vm.namespace, STORAGE.formatted(world.storageClass())));
  }

  /** A guest cannot boot from a blank disk. */
  private void fill(EverydayVm vm, String claim) {
    Kubectl site = world.at(vm.site);
    site.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: fill, namespace: %s}
        spec:
          containers:
            - name: fill
              image: busybox
              command: [sh, -c, "printf '\\\\101' | dd of=/dev/disk"]
              volumeDevices: [{name: disk, devicePath: /dev/disk}]
          volumes: [{name: disk, persistentVolumeClaim: {claimName: %s}}]
        """
            .formatted(vm.namespace, claim));
    world.soon(() ->
        assertThat(site.field("pod", "fill", vm.namespace, "{.status.phase}"))
            .isEqualTo("Succeeded"));
    site.ok("delete", "pod", "fill", "-n", vm.namespace, "--force");
  }

  void attach(EverydayVm vm, String disk, String claim) {
    patch(
        vm,
        "vm/" + vm.name,
        """
        [{"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "%1$s", "persistentVolumeClaim": {"claimName": "%2$s"}}},
         {"op": "add", "path": "/spec/template/spec/domain/devices/disks/-",
          "value": {"name": "%1$s", "disk": {"bus": "virtio"}}}]
        """
            .formatted(disk, claim));
    vm.addedDisks.add(disk);
    restart(vm);
  }

  void detach(EverydayVm vm, String disk) {
    JsonNode spec = stored(vm).at("/spec/template/spec");
    patch(
        vm,
        "vm/" + vm.name,
        """
        [{"op": "remove", "path": "/spec/template/spec/volumes/%d"},
         {"op": "remove", "path": "/spec/template/spec/domain/devices/disks/%d"}]
        """
            .formatted(
                index(spec.path("volumes"), disk), index(spec.at("/domain/devices/disks"), disk)));
    vm.addedDisks.remove(disk);
    if (vm.wayBack.contains(disk + "=")) {
      vm.wayBack = "";
    }
    restart(vm);
  }

  private static int index(JsonNode list, String name) {
    return IntStream.range(0, list.size())
        .filter(i -> list.get(i).path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  void growRoot(EverydayVm vm) {
    String claim = world.truth.claims(vm.site, vm).getOrDefault("root", "");
    String now =
        world.truth.volume(vm.site, vm.namespace, claim).at("/spec/capacity/storage").asText();
    String more = (Quantity.getAmountInBytes(new Quantity(now)).longValue() >> 30) + 1 + "Gi";
    patch(
        vm,
        "pvc/" + claim,
        "[{\"op\": \"add\", \"path\": \"/spec/resources/requests/storage\", \"value\": \"%s\"}]"
            .formatted(more));
    world.soon(() ->
        assertThat(
                world
                    .truth
                    .get(vm.site, PVCS, vm.namespace, claim)
                    .at("/status/capacity/storage")
                    .asText())
            .isEqualTo(more));
  }

  /** The API server refuses to expand a frontend PVC of the DRBD Operator. */
  void assertRootCannotGrow(EverydayVm vm) {
    String claim = world.truth.claims(vm.site, vm).getOrDefault("root", "");
    String more = "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"1Ti\"}}}}";
    assertThat(world.at(vm.site).run("patch", "pvc", claim, "-n", vm.namespace, "-p", more).text())
        .contains("only dynamically provisioned pvc can be resized");
  }

  /** Deletes the VM, and applies its present spec again as a GitOps tool would. */
  void deleteAndApply(EverydayVm vm) {
    ObjectNode manifest = (ObjectNode) stored(vm);
    manifest.remove("status");
    manifest.withObject("/metadata").retain("name", "namespace");
    delete(vm.site, vm);
    world.at(vm.site).apply(manifest.toString());
    world.awaitRunning(vm);
  }

  /** Returns when Kubernetes has also deleted what the VM owned. */
  void delete(String site, EverydayVm vm) {
    String uid = world.truth.get(site, VMS, vm.namespace, vm.name).at("/metadata/uid").asText();
    world.at(site).ok("delete", "vm", vm.name, "-n", vm.namespace, "--wait=false");
    List<String> kinds =
        List.of(VMS, "virtualmachineinstances.kubevirt.io", "datavolumes.cdi.kubevirt.io", PVCS);
    world.soon(() -> {
      List<JsonNode> objects =
          kinds.stream().flatMap(kind -> world.truth.all(site, kind).stream()).toList();
      List<String> owners = objects.stream().map(one -> one.at("/metadata/uid").asText()).toList();
      assertThat(owners).doesNotContain(uid);
      assertThat(objects)
          .as("what %s, with the UID %s, has owned", vm, uid)
          .filteredOn(one -> one.at("/metadata/namespace").asText().equals(vm.namespace))
          .noneMatch(one -> {
            JsonNode owner = one.at("/metadata/ownerReferences/0");
            return owner.path("uid").asText().equals(uid)
                || (owner.path("kind").asText().equals("DataVolume")
                    && !owners.contains(owner.path("uid").asText()));
          });
    });
  }

  private void restart(EverydayVm vm) {
    JsonNode before = world.truth.guest(vm.site, vm).at("/metadata/uid");
    world.at(vm.site).ok("delete", "vmi", vm.name, "-n", vm.namespace, "--wait=false");
    world.soon(
        () -> assertThat(world.truth.guest(vm.site, vm).at("/metadata/uid")).isNotEqualTo(before));
    world.awaitRunning(vm);
  }

  private JsonNode stored(EverydayVm vm) {
    return world.truth.get(vm.site, VMS, vm.namespace, vm.name);
  }

  private void patch(EverydayVm vm, String object, String operations) {
    world.at(vm.site).ok("patch", object, "-n", vm.namespace, "--type=json", "-p", operations);
  }
}
