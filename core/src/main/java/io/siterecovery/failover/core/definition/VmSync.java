package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.SiteVms;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.DataVolumeTemplates;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.GuestIdentity;
import io.siterecovery.model.definition.ReplicaAffinity;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides how a VM is synced. Its power state is not, and each site keeps its own changes. */
record VmSync(ObjectSync sync, StandbyCheck standby) {

  /** The parts of a guest's spec whose edits can be evaluated only with the facts about them. */
  private static final List<String> START_FIELDS =
      List.of(
          "affinity",
          "architecture",
          "domain",
          "networks",
          "nodeSelector",
          "tolerations",
          "topologySpreadConstraints",
          "volumes");

  Step step() {
    return standby
        .swappedDisks()
        .map(disks -> defer("is not synced, because " + disks))
        .orElseGet(() -> sync.createOrCompare(this::create, this::compare));
  }

  private Step defer(String why) {
    return new Step.Defer(new SyncProblem.Missing(sync.id(), why, false));
  }

  private Step create() {
    Step.Create create = sync.create();
    create
        .copy()
        .withObject("/metadata/annotations")
        .put(ApiGroups.CLAIM, sync.policy().token().toString())
        .put(ApiGroups.COPIED_SPEC, ReversedCopy.digest(sync.source()));
    if (!sync.source().at("/status/created").asBoolean()) {
      // No guest runs whose UUID could be read.
      GuestIdentity.complete(create.copy());
    }
    return create;
  }

  private Step compare(JsonNode found) {
    ObjectNode wanted = wanted(found);
    ObjectNode form = DefinitionCopy.comparedWith(wanted, sync.kind(), found);
    Comparison comparison = new Comparison(sync, wanted, form, Optional.empty());
    SiteChanges bySite = SiteChanges.of(wanted, form, found, sync.source());
    boolean lacksDisks = lacksDisks(wanted, form);
    return switch (comparison.result()) {
      case EQUAL -> new Step.Nothing();
      case ADAPTED -> adapted(comparison, bySite, lacksDisks);
      case DIFFERENT ->
          bySite.areRecorded()
              ? adapted(comparison, bySite, lacksDisks)
              : comparison.resolve(
                  () -> comparison.conflict(lacksDisks),
                  patch -> {
                    new OwnSpelling(found).keepIn(patch, form);
                    return write(comparison, wanted, found, patch);
                  });
    };
  }

  private ObjectNode wanted(JsonNode found) {
    ObjectNode wanted = sync.wanted();
    DefinitionCopy.keepIdentity(wanted, found);
    DefinitionCopy.keepDiscs(wanted, found, sync.policy().adaptation());
    if (new ReversedCopy(sync.source(), found).isOriginal()) {
      DefinitionCopy.keepUnpluggable(wanted, found);
      SiteChanges.takeBack(wanted, sync.source(), found);
      new OwnSpelling(found).omitAddedTolerations(wanted);
    }
    return wanted;
  }

  private Step adapted(Comparison comparison, SiteChanges bySite, boolean lacksDisks) {
    List<String> differences = comparison.differences();
    return lacksDisks
        ? new Step.Report(new SyncProblem.ChangedBack(sync.id(), differences, true))
        : bySite
            .toRecord()
            .<Step>map(patch -> new Step.Update(patch, differences, false))
            .orElseGet(comparison::adapted);
  }

  private Step write(Comparison comparison, ObjectNode wanted, JsonNode found, ObjectNode patch) {
    ReversedCopy reversed = new ReversedCopy(sync.source(), found);
    reversed.annotate(patch.withObject("/metadata/annotations"));
    reversed.recordPins(patch);
    DataVolumeTemplates.removeUnused(patch, found);
    ReplicaAffinity.keep(patch, wanted, found);
    if (START_FIELDS.stream().anyMatch(patch.at("/spec/template/spec")::has)
        && !standby.describes(sync.source())) {
      return new Step.Superseded();
    }
    // The fence denies other changes to a VM that is set to run, as after its site has returned.
    if (patch.has("spec") && !SiteVms.isHalted(found) && standby.isFenced()) {
      return defer("is synced once it has stopped on " + sync.direction().to());
    }
    // The previous definition is worse than none if it starts the VM on outdated data.
    Optional<SyncProblem> holdup =
        patch.has("spec") && !standby.replacesDisk() ? holdup(wanted, found) : Optional.empty();
    return holdup.<Step>map(Step.Defer::new).orElseGet(() -> comparison.update(patch));
  }

  /** Why the standby site is better off with its previous definition. */
  private Optional<SyncProblem> holdup(JsonNode wanted, JsonNode found) {
    // If a site rewrites the scheduling rules, those of the source do not apply at the standby.
    boolean sizeOnly =
        SiteChanges.affectScheduling(sync.source()) || SiteChanges.affectScheduling(found);
    List<ObjectRef> missing =
        new NewDependencies(sync.source(), wanted, found).missing(standby::isAvailable);
    return standby
        .newObstacle(sizeOnly)
        .<SyncProblem>map(
            obstacle -> new SyncProblem.HeldBack(sync.id(), sync.direction(), obstacle))
        .or(() -> missing.isEmpty() ? Optional.empty() : Optional.of(awaiting(missing)));
  }

  /**
   * An object that is not merely on its way has a problem of its own, which blocks planned
   * failovers.
   */
  private SyncProblem awaiting(List<ObjectRef> missing) {
    String why =
        "keeps its previous definition until %s can use %.500s"
            .formatted(
                sync.direction().to(),
                missing.stream().map(ObjectRef::toString).collect(Collectors.joining(", ")));
    return new SyncProblem.Missing(sync.id(), why, false);
  }

  /**
   * Whether the VM at the other site lacks disks of the source's VM. If it were started, another
   * machine would run under this VM's name.
   */
  static boolean lacksDisks(JsonNode wanted, JsonNode found) {
    return !pvcs(found).containsAll(pvcs(wanted));
  }

  /** Names of the PVCs that a VM uses. A DataVolume's PVC has the same name as the DataVolume. */
  private static Set<String> pvcs(JsonNode vm) {
    Set<String> pvcs = new HashSet<>();
    for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
      String dataVolume = volume.at("/dataVolume/name").asText();
      pvcs.add(volume.at("/persistentVolumeClaim/claimName").asText(dataVolume));
    }
    pvcs.remove("");
    return pvcs;
  }
}
