package io.siterecovery.failover.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.StandbyCheck;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.group.membership.AddedDisks;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SwappedDisks;
import io.siterecovery.failover.core.group.status.EditFit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.Optional;

/** Determines from the facts whether the standby site could start a VM after its edit. */
record StandbyObjects(
    TenantView view, GroupViews views, GroupObservation observed, SyncCache memory, String vm)
    implements StandbyCheck {

  @Override
  public boolean describes(JsonNode source) {
    String digest = DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, source);
    return definition().filter(fact -> !fact.digest().equals(digest)).isEmpty();
  }

  @Override
  public Optional<String> swappedDisks() {
    return activeSite().member(vm).flatMap(SwappedDisks::of).map(SwappedDisks::describe);
  }

  @Override
  public boolean isFenced() {
    return observed.site(memory.direction.to()).flatMap(site -> site.fencedBy(vm)).isPresent();
  }

  @Override
  public boolean replacesDisk() {
    return member().disks().stream()
        .anyMatch(disk -> addedDisks().isReplacement(activeSite(), member(), disk));
  }

  @Override
  public Optional<Obstacle> newObstacle(boolean sizeOnly) {
    ClusterId standby = memory.direction.to();
    SiteObjectName name = new SiteObjectName(observed.group().namespace(), vm);
    EditFit fit = new EditFit(observed, standby, memory.quota);
    return definition()
        .flatMap(edited -> fit.obstacle(member(), views.demand(standby, name, edited), sizeOnly));
  }

  @Override
  public boolean isAvailable(ObjectRef id) {
    if (id.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
      return new PvcVolumes(view, memory.direction).isCompleteAtStandby(id)
          && member().disks().stream()
              .filter(disk -> disk.claim().equals(id.name()))
              .noneMatch(disk -> addedDisks().staysAt(activeSite(), member(), disk));
    }
    if (!id.namespace().isEmpty() && !id.namespace().equals(observed.group().namespace())) {
      return memory.missingNetworks.stream()
          .noneMatch(problem -> problem.prevents() && problem.id().equals(id));
    }
    // Other kinds are not watched, so the VM would wait for them forever.
    return !ResourceKind.CONFIGURATION.contains(id.kind()) || exists(id);
  }

  private boolean exists(ObjectRef id) {
    // Only the fact about a network shows the device that it needs.
    return (memory.wasWritten(id) && !id.kind().equals(ResourceKind.NETWORK_ATTACHMENT))
        || view.list(memory.direction.to().name(), id.kind(), id.namespace())
            .containsKey(id.name());
  }

  private AddedDisks addedDisks() {
    return new AddedDisks(observed.sites(), view.agents()::drbd);
  }

  private Site activeSite() {
    return observed.site(memory.direction.from()).orElseThrow();
  }

  private Member member() {
    return activeSite().member(vm).orElseThrow();
  }

  private Optional<VirtualMachineDefinition> definition() {
    return member().vm().map(VirtualMachineFact::definition);
  }
}
