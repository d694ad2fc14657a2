package io.siterecovery.failover.definitions;

import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.view.AddedDisks;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;

/** Determines which objects a VM at the standby site can use. */
record StandbyObjects(TenantView view, GroupObservation observed, SyncCache memory) {

    boolean isAvailable(String vm, ObjectRef id) {
        if (id.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
            return isDiskAvailable(vm, id);
        }
        if (!id.namespace().isEmpty() && !id.namespace().equals(observed.group().namespace())) {
            return memory.missingNetworks.stream()
                    .noneMatch(finding -> finding.prevents() && finding.id().equals(id));
        }
        // Other kinds are not watched, so the VM would wait for them forever.
        return !ResourceKind.CONFIGURATION.contains(id.kind()) || exists(id);
    }

    private boolean isDiskAvailable(String vm, ObjectRef pvc) {
        Site source = observed.site(memory.direction.from()).orElseThrow();
        Member member = source.member(vm).orElseThrow();
        AddedDisks added = new AddedDisks(view, observed.sites());
        // The previous definition is worse than none if it starts the VM on outdated data.
        return member.disks().stream()
                .filter(disk -> disk.claim().equals(pvc.name()))
                .findAny()
                .map(
                        disk ->
                                added.isReplacement(source, member, disk)
                                        || (exists(pvc) && !added.staysAt(source, member, disk)))
                .orElseGet(() -> exists(pvc));
    }

    private boolean exists(ObjectRef id) {
        return memory.wasWritten(id)
                || view.list(memory.direction.to().name(), id.kind(), id.namespace())
                        .containsKey(id.name());
    }
}
