package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuardPolicy;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import java.util.List;

/**
 * Removes the objects of an earlier quickstart from a given cluster. DRBD and Kafka start empty
 * each time, so earlier VMs and groups would not match them.
 */
record EarlierRun(SiteApi api) {

  private static final String MARK = "site-recovery-quickstart";
  private static final Selector LAUNCHERS = Selector.labels("kubevirt.io=virt-launcher");
  private static final Selector ONBOARDED =
      Selector.labels("app.kubernetes.io/managed-by=site-recovery");

  /** The kinds to delete. Those that block or react to changes of the others come first. */
  private static final List<ResourceKind> LEFT =
      List.of(
          ResourceKind.GROUP_OWNERSHIP,
          ResourceKind.FAILOVER,
          ResourceKind.ALIAS_FAILOVER,
          ResourceKind.TEST_FAILOVER,
          ResourceKind.ALIAS_PROTECTION_REQUEST,
          ResourceKind.PROTECTION_REQUEST,
          ResourceKind.DRBD_VOLUME,
          ResourceKind.PROTECTION_GROUP,
          ResourceKind.ALIAS_PROTECTION_GROUP,
          ResourceKind.PROTECTION_ZONE,
          ResourceKind.VIRTUAL_MACHINE,
          ResourceKind.VIRTUAL_MACHINE_INSTANCE,
          ResourceKind.VOLUME_ATTACHMENT,
          ResourceKind.PERSISTENT_VOLUME_CLAIM,
          ResourceKind.PERSISTENT_VOLUME);

  /**
   * Deletes the objects. A cluster without our marker has never run a quickstart, so its VMs belong
   * to its users and must not be deleted.
   */
  void clear() {
    if (api.find(ResourceKind.CONFIG_MAP, "default", MARK).isPresent()) {
      removeFences();
      api.names(ResourceKind.GROUP_OWNERSHIP, Selector.METADATA).forEach(this::release);
      LEFT.forEach(kind -> api.deleteAll(kind, Selector.METADATA));
      api.deleteAll(ResourceKind.POD, LAUNCHERS);
      api.deleteAll(ResourceKind.SECRET, ONBOARDED);
      return;
    }
    for (ResourceKind kind : List.of(ResourceKind.VIRTUAL_MACHINE, ResourceKind.PROTECTION_ZONE)) {
      if (!api.names(kind, Selector.METADATA).isEmpty()) {
        throw new QuickstartFailure(
            "%s (%s) already contains a %s: --clusters requires API servers without any, because the quickstart simulates KubeVirt there and deletes existing objects"
                .formatted(api.role().cluster(), api.kubeconfig(), kind.kind()));
      }
    }
    api.ensure(
        ResourceKind.CONFIG_MAP, Definitions.object(ResourceKind.CONFIG_MAP, "default", MARK));
  }

  /** An admission policy keeps a GroupOwnership that names a site. */
  private void release(ObjectName name) {
    ObjectNode ownership =
        (ObjectNode)
            api.find(ResourceKind.GROUP_OWNERSHIP, name.namespace(), name.name()).orElseThrow();
    ObjectNode spec = ownership.withObject("/spec");
    spec.put("epoch", spec.path("epoch").asLong() + 1);
    spec.putObject("holder").put("unclaimed", true).putNull("at").putNull("moving");
    api.merge(ResourceKind.GROUP_OWNERSHIP, ownership);
  }

  private void removeFences() {
    for (ResourceKind kind :
        List.of(ResourceKind.ADMISSION_POLICY_BINDING, ResourceKind.ADMISSION_POLICY)) {
      api.names(kind, Selector.METADATA).stream()
          .filter(found ->
              found.name().startsWith(ApiGroups.FENCE)
                  || found.name().startsWith(StartGuardPolicy.name(""))
                  || found.name().startsWith(OrdererPolicy.name("")))
          .forEach(found -> api.delete(kind, found));
    }
    api.deleteAll(ResourceKind.CONFIG_MAP, Selector.named(ApiGroups.FENCE));
  }
}
