package io.siterecovery.failover.definitions;

import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.ClaimBinding;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The volumes to which the claims of a group are bound at either site. A disk is identified by its
 * volume. A claim that was created again under its old name is another disk.
 */
record ClaimVolumes(TenantView view, Way way) {

    /**
     * The volume that may be copied for a claim; empty if it names none, or one of another claim.
     */
    Optional<String> ofSource(Named claim) {
        return new ClaimBinding(view, claim.namespace(), claim.name()).usableAt(way.from().name());
    }

    /** Compares the volume of the claim at the other site with that of its source. */
    Backing backing(Named claim) {
        Optional<String> here = volumeOf(way.from(), claim);
        Optional<String> there = volumeOf(way.to(), claim);
        if (here.isEmpty() || there.isEmpty() || here.equals(there)) {
            return Backing.PLAIN;
        }
        if (isSame(volume(way.from(), here.get()), volume(way.to(), there.get()))) {
            return new Backing.Alias(there.get());
        }
        return new Backing.Other(
                isUsed(claim, there.get()) ? "it is replaced when no VM uses it there" : "");
    }

    /**
     * Volumes at the other site that are reserved for a claim whose source now has another volume.
     * A volume that is bound at the source is still a disk, though not of this claim.
     */
    List<String> outdated(Named claim) {
        Optional<String> now = ofSource(claim);
        if (now.isEmpty()) {
            return List.of();
        }
        return view.volumesFor(way.to().name(), claim.namespace(), claim.name()).stream()
                .filter(kept -> !kept.equals(now.get()))
                .filter(kept -> !view.attached(way.to().name(), kept))
                .filter(kept -> !isSame(volume(way.from(), now.get()), volume(way.to(), kept)))
                .filter(
                        kept ->
                                volume(way.from(), kept)
                                        .filter(source -> source.phase().equals("Bound"))
                                        .isEmpty())
                .toList();
    }

    /**
     * Whether the source has used the volume that a claim has at the other site, and its own claim
     * of that volume is gone.
     */
    boolean isHandedOver(Named claim) {
        Optional<String> there = volumeOf(way.to(), claim);
        return there.isPresent()
                && !isUsed(claim, there.get())
                && view.volumesFor(way.from().name(), claim.namespace(), claim.name()).stream()
                        .map(name -> volume(way.from(), name))
                        .filter(here -> isSame(here, volume(way.to(), there.get())))
                        .anyMatch(here -> here.get().phase().equals("Released"));
    }

    /** Whether the volume for a claim at the other site cannot be bound yet. */
    boolean awaited(Named claim) {
        return volumeOf(way.from(), claim).filter(volume -> !isFreeFor(volume, claim)).isPresent();
    }

    private boolean isFreeFor(String volume, Named claim) {
        return volume(way.to(), volume)
                .filter(pv -> pv.phase().equals("Available"))
                .filter(pv -> claim.namespace().equals(pv.claimNamespace()))
                .filter(pv -> claim.name().equals(pv.claimName()))
                .isPresent();
    }

    private boolean isUsed(Named claim, String volume) {
        String site = way.to().name();
        return view.attached(site, volume)
                || view.users(site, claim.namespace(), claim.name()).stream()
                        .anyMatch(vm -> isUp(claim.namespace(), vm));
    }

    private boolean isUp(String namespace, String vm) {
        return view.get(
                        VirtualMachineInstanceFact.class,
                        way.to().name(),
                        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                        namespace,
                        vm)
                .filter(guest -> !guest.isFinal())
                .isPresent();
    }

    private static boolean isSame(
            Optional<PersistentVolumeFact> one, Optional<PersistentVolumeFact> other) {
        return one.isPresent()
                && other.isPresent()
                && one.get().volumeHandle() != null
                && Objects.equals(one.get().volumeHandle(), other.get().volumeHandle())
                && Objects.equals(one.get().driver(), other.get().driver());
    }

    private Optional<String> volumeOf(ClusterId site, Named claim) {
        return view.get(
                        PersistentVolumeClaimFact.class,
                        site.name(),
                        ResourceKind.PERSISTENT_VOLUME_CLAIM,
                        claim.namespace(),
                        claim.name())
                .map(PersistentVolumeClaimFact::volumeName)
                .filter(name -> !name.isEmpty());
    }

    private Optional<PersistentVolumeFact> volume(ClusterId site, String name) {
        return view.get(
                PersistentVolumeFact.class, site.name(), ResourceKind.PERSISTENT_VOLUME, "", name);
    }
}
