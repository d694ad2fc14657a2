package io.siterecovery.failover.protection;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;

/** Creates DRBDVolume objects. */
final class VolumeObjects {

  private static final int MAX_LABEL = 63;

  static GenericKubernetesResource volume(
      String namespace, String name, ObservedRequest request, JsonNode spec) {
    GenericKubernetesResource volume =
        ResponseFacts.object(
            ResourceKind.DRBD_VOLUME,
            namespace,
            name,
            Map.of(ApiGroups.ORIGIN_UID, request.uid()),
            Map.of("spec", spec));
    volume.getMetadata().setLabels(Map.of(ApiGroups.PROTECTED_VM, label(request)));
    return volume;
  }

  /** Has Kubernetes delete an object with its owner, even if it is created too late. */
  static void own(GenericKubernetesResource object, ResourceKind kind, String name, String uid) {
    OwnerReference owner =
        new OwnerReferenceBuilder()
            .withApiVersion(kind.apiVersion())
            .withKind(kind.kind())
            .withName(name)
            .withUid(uid)
            .build();
    object.getMetadata().setOwnerReferences(List.of(owner));
  }

  static String label(ObservedRequest request) {
    String vm = request.spec().vmName();
    return vm.length() <= MAX_LABEL
        ? vm
        : vm.substring(0, MAX_LABEL).replaceFirst("[^a-z0-9]+$", "");
  }

  private VolumeObjects() {}
}
