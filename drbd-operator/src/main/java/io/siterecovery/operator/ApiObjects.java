package io.siterecovery.operator;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.siterecovery.operator.core.ClusterObjects;
import io.siterecovery.operator.core.Placement;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads from the API server itself. A stale cache could give one volume two ports. */
record ApiObjects(KubernetesClient client, String namespace) implements ClusterObjects {

  @Override
  public Optional<PersistentVolumeClaim> claim(String name) {
    return Optional.ofNullable(
        client.persistentVolumeClaims().inNamespace(namespace).withName(name).get());
  }

  @Override
  public Optional<Pod> pod(String name) {
    return Optional.ofNullable(client.pods().inNamespace(namespace).withName(name).get());
  }

  @Override
  public String namespaceUid() {
    return client.namespaces().withName(namespace).require().getMetadata().getUid();
  }

  @Override
  public Optional<Node> node(String name) {
    return Optional.ofNullable(client.nodes().withName(name).get());
  }

  @Override
  public List<Node> nodes() {
    return client.nodes().list().getItems();
  }

  @Override
  public Optional<PodDisruptionBudget> budget(String name) {
    return Optional.ofNullable(
        client.policy().v1().podDisruptionBudget().inNamespace(namespace).withName(name).get());
  }

  @Override
  public Optional<PersistentVolume> volume(String name) {
    return Optional.ofNullable(client.persistentVolumes().withName(name).get());
  }

  @Override
  public Optional<StorageClass> storageClass(String name) {
    return Optional.ofNullable(client.storage().v1().storageClasses().withName(name).get());
  }

  @Override
  public Optional<PersistentVolume> frontend(String resource) {
    return client
        .persistentVolumes()
        .withLabel(Placement.RESOURCE, resource)
        .list()
        .getItems()
        .stream()
        .findFirst();
  }

  @Override
  public List<Placement> placements() {
    return client.persistentVolumes().withLabel(Placement.RESOURCE).list().getItems().stream()
        .map(Placement::of)
        .toList();
  }

  @Override
  public List<Pod> vmPods() {
    return client
        .pods()
        .inNamespace(namespace)
        .withLabel("kubevirt.io", "virt-launcher")
        .list()
        .getItems();
  }

  @Override
  public Optional<String> provisioningFailure(PersistentVolumeClaim claim) {
    return client
        .v1()
        .events()
        .inNamespace(namespace)
        .withField("involvedObject.uid", claim.getMetadata().getUid())
        .withField("reason", "ProvisioningFailed")
        .list()
        .getItems()
        .stream()
        .max(
            Comparator.comparing(event -> Objects.requireNonNullElse(event.getLastTimestamp(), "")))
        .map(Event::getMessage);
  }
}
