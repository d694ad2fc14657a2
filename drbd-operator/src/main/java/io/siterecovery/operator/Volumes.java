package io.siterecovery.operator;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.operator.core.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes DRBDVolumes. A write fails if the volume has changed since it was read. */
final class Volumes {

  private static final Logger log = LoggerFactory.getLogger(Volumes.class);
  private static final ResourceKind KIND = ResourceKind.DRBD_VOLUME;

  private final KubernetesClient client;

  Volumes(KubernetesClient client) {
    this.client = client;
  }

  static Volume read(GenericKubernetesResource object) {
    return new Volume(
        object.getMetadata(),
        ResourceJson.spec(object, DrbdVolumeSpec.class),
        ResourceJson.status(object, DrbdVolumeStatus.class).orElse(DrbdVolumeStatus.NONE));
  }

  SharedIndexInformer<GenericKubernetesResource> informer() {
    return all().inAnyNamespace().runnableInformer(0);
  }

  Optional<Volume> get(String namespace, String name) {
    return Optional.ofNullable(all().inNamespace(namespace).withName(name).get())
        .map(Volumes::read);
  }

  void setFinalizer(Volume volume, boolean present) {
    List<String> finalizers = new ArrayList<>(volume.meta().getFinalizers());
    finalizers.remove(Volume.FINALIZER);
    if (present) {
      finalizers.add(Volume.FINALIZER);
    }
    Map<String, Object> meta =
        Map.of("resourceVersion", volume.meta().getResourceVersion(), "finalizers", finalizers);
    all()
        .inNamespace(volume.namespace())
        .withName(volume.name())
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client.getKubernetesSerialization().asJson(Map.of("metadata", meta)));
  }

  void report(Volume volume, DrbdVolumeStatus status) {
    if (status.equals(volume.status())) {
      return;
    }
    var object = new GenericKubernetesResource();
    object.setApiVersion(KIND.apiVersion());
    object.setKind(KIND.kind());
    object.setMetadata(volume.meta());
    object.setAdditionalProperty("spec", ResourceJson.write(volume.spec()));
    object.setAdditionalProperty("status", ResourceJson.write(status));
    all().inNamespace(volume.namespace()).resource(object).updateStatus();
    if (!Objects.equals(status.phase(), volume.status().phase())) {
      log.atInfo()
          .addKeyValue("volume", volume.namespace() + "/" + volume.name())
          .addKeyValue("from", volume.status().phase())
          .addKeyValue("to", status.phase())
          .log("phase changed");
    }
  }

  private MixedOperation<
          GenericKubernetesResource,
          GenericKubernetesResourceList,
          Resource<GenericKubernetesResource>>
      all() {
    return client.genericKubernetesResources(
        new ResourceDefinitionContext.Builder()
            .withGroup(KIND.group())
            .withVersion(KIND.version())
            .withKind(KIND.kind())
            .withPlural(KIND.plural())
            .withNamespaced(true)
            .build());
  }
}
