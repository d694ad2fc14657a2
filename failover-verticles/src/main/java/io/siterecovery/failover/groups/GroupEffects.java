package io.siterecovery.failover.groups;

import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.vertx.core.Future;

/**
 * Executes the effects that were decided for a group. Every write has a resourceVersion
 * precondition, so an instance that was paused between deciding and writing does no harm.
 */
public final class GroupEffects {

  private final VmWrites vms;
  private final OwnershipStore ownerships;
  private final FenceWrites fences;
  private final GroupObjects objects;

  public GroupEffects(
      Ports tenant,
      TenantView view,
      OwnershipStore ownerships,
      FenceWrites fences,
      GroupObjects objects) {
    this.vms = new VmWrites(tenant, view);
    this.ownerships = ownerships;
    this.fences = fences;
    this.objects = objects;
  }

  public Future<?> execute(GroupId group, GroupEffect effect) {
    return switch (effect) {
      case GroupEffect.CreateOwnership e -> ownerships.create(group, e.first());
      case GroupEffect.WriteOwnership e -> ownerships.write(group, e.observed(), e.next());
      case PatchVm e -> vms.patch(group, e);
      case GroupEffect.SwitchDisks e -> vms.switchDisks(group, e);
      case GroupEffect.UnpinRevisions e -> vms.unpin(group, e);
      case GroupEffect.Fence e ->
          fences.fence(
              e.cluster(),
              group.namespace(),
              e.observed(),
              e.entries(),
              e.fencingToken().toString());
      case GroupEffect.Unfence e ->
          fences.unfence(e.cluster(), group.namespace(), e.observed(), e.entries());
      case GroupEffect.MakeCopy e -> objects.makeCopy(group, e);
      case GroupEffect.UpdateCopy e -> objects.updateCopy(group, e);
      case GroupEffect.SetRunning e ->
          objects.setDesiredState(e.cluster(), group, e.observed(), true);
      case GroupEffect.Settle e -> objects.settle(group, e);
      case GroupEffect.RecordOrigin e -> objects.recordOrigin(group, e);
      case GroupEffect.RecordLabels e -> objects.recordLabels(group, e);
      case GroupEffect.SealCopy e -> objects.seal(group, e);
      case GroupEffect.DeleteCopy e -> objects.deleteCopy(group, e);
      case GroupEffect.WriteStatus e -> writeStatus(group, e);
    };
  }

  /** Completes with the object's new resourceVersion. */
  Future<String> writeStatus(GroupId group, GroupEffect.WriteStatus e) {
    return objects.writeStatus(group, e).map(response -> response.meta().resourceVersion());
  }
}
