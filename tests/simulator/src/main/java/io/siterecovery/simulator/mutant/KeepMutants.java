package io.siterecovery.simulator.mutant;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Bugs in which the control plane deletes, reverts or overlooks what users created. */
final class KeepMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.doing(
            "standby-ends-group",
            "the group at the active site is deleted because the standby site lacks it",
            (observed, actions) ->
                actions.stream().map(action -> deleting(observed, action, true)).toList()),
        Mutant.doing(
            "annotations-prove-origin",
            "a user's clone of a copy is deleted like the copy",
            (observed, actions) ->
                actions.stream().map(action -> deleting(observed, action, false)).toList()),
        Mutant.acting(
            "active-site-always-wins",
            "a VM that was edited at both sites is overwritten",
            ports -> reading(ports, annotations -> annotations.put(ApiGroups.ADOPT, "true"))),
        Mutant.acting(
            "pods-are-overlooked",
            "a PVC is copied to a site at which a user's pod already waits for it",
            ports -> AlteredApi.atSites(ports, KeepMutants::listingOnlyLaunchers)));
  }

  private static KubernetesApi listingOnlyLaunchers(KubernetesApi sound) {
    return new AlteredApi(sound) {
      @Override
      public Future<List<GenericKubernetesResource>> list(
          ResourceKind kind, @Nullable String namespace, @Nullable String labels) {
        return sound.list(
            kind, namespace, kind.equals(ResourceKind.POD) ? "kubevirt.io=virt-launcher" : labels);
      }
    };
  }

  /**
   * Deletes a group's object that would become the original.
   *
   * @param sealed whether that hits the objects that the control plane created, or the others
   */
  private static GroupEffect deleting(
      GroupObservation observed, GroupEffect action, boolean sealed) {
    if (!(action instanceof GroupEffect.RecordOrigin kept) || kept.origin().isPresent()) {
      return action;
    }
    ObjectMeta meta =
        observed.site(kept.cluster()).flatMap(GroupObservation.Site::copy).orElseThrow().meta();
    return meta.uid().equals(meta.annotations().get(ApiGroups.SEAL)) == sealed
        ? new GroupEffect.DeleteCopy(kept.cluster(), meta.uid(), meta.resourceVersion())
        : action;
  }

  /** VMs are read with other annotations than they have. */
  private static Ports reading(Ports ports, Consumer<ObjectNode> alter) {
    return AlteredApi.atSites(
        ports,
        sound ->
            new AlteredApi(sound) {
              @Override
              public Future<Optional<GenericKubernetesResource>> get(
                  ResourceKind kind, String namespace, String name, String resourceVersion) {
                return sound
                    .get(kind, namespace, name, resourceVersion)
                    .map(found ->
                        kind.equals(ResourceKind.VIRTUAL_MACHINE)
                            ? found.map(vm -> altered(vm, alter))
                            : found);
              }
            });
  }

  private static GenericKubernetesResource altered(
      GenericKubernetesResource vm, Consumer<ObjectNode> alter) {
    ObjectNode tree = KubernetesJson.tree(vm).deepCopy();
    alter.accept(tree.withObject("/metadata/annotations"));
    return KubernetesJson.object(tree);
  }

  private KeepMutants() {}
}
