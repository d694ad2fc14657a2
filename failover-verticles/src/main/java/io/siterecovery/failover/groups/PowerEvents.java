package io.siterecovery.failover.groups;

import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.adapter.KubernetesEvents.InvolvedObject;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.power.PowerNotice;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.DeferredWork;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;

/** Writes an Event on each VM that was started or stopped, with the reason. */
public final class PowerEvents {

  private final Ports ports;
  private final KubernetesEvents events;
  private final DeferredWork deferred;

  public PowerEvents(Ports ports, DeferredWork deferred) {
    this.ports = ports;
    this.deferred = deferred;
    this.events = new KubernetesEvents(ports);
  }

  /**
   * @param patch that has succeeded; a failed one is reported when its retry succeeds
   */
  public void report(GroupId group, PatchVm patch, PowerNotice notice) {
    Instant at = ports.clock().instant();
    InvolvedObject vm =
        new InvolvedObject(
            ResourceKind.VIRTUAL_MACHINE,
            group.namespace(),
            patch.name(),
            patch.observed().meta().uid());
    deferred.run(() ->
        events.write(
            ports.cluster(patch.cluster().name()),
            vm,
            notice.reason(),
            notice.message(),
            false,
            at));
  }
}
