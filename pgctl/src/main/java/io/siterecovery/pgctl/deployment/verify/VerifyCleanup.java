package io.siterecovery.pgctl.deployment.verify;

import static io.siterecovery.pgctl.deployment.verify.VerifyWait.failure;
import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.RbacPermission;
import io.siterecovery.pgctl.connection.Site;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Removes what one verification has created. It relies only on what the clusters show, so it also
 * works for a run that was killed.
 *
 * <p>The order matters. A tenant cannot delete PersistentVolumes. The control plane deletes the
 * copied one and restores the reclaim policy of the original, but only if the group is deleted at
 * its primary site while the VM and its PVC still exist.
 */
final class VerifyCleanup {

  /** The kinds that a run creates in {@code dr-<deployment>}. */
  static final List<ResourceKind> REQUESTS =
      List.of(
          ResourceKind.TEST_FAILOVER,
          ResourceKind.FAILOVER,
          ResourceKind.PROTECTION_GROUP,
          ResourceKind.PROTECTION_REQUEST);

  /** The kinds that it creates in the VM's namespace. */
  static final List<ResourceKind> WORKLOADS =
      List.of(ResourceKind.VIRTUAL_MACHINE, ResourceKind.POD, ResourceKind.PERSISTENT_VOLUME_CLAIM);

  /** The objects of one kind in one namespace. */
  private record Scope(ApiServer api, ResourceKind kind, String namespace) {

    List<JsonNode> metadata() {
      return api.listMetadata(kind, namespace);
    }
  }

  private record Volume(ApiServer site, String name) {}

  private final VerifyRun run;
  private final VerifyWait wait;
  private final Consumer<String> warnings;
  private final Set<Volume> volumes = new LinkedHashSet<>();

  VerifyCleanup(VerifyRun run, VerifyWait wait, Consumer<String> warnings) {
    this.run = run;
    this.wait = wait;
    this.warnings = warnings;
  }

  /** The names of all runs that have objects for the same namespace. */
  static NavigableSet<String> runs(VerifyRun run) {
    NavigableSet<String> names = new TreeSet<>();
    for (Scope scope : scopes(run)) {
      scope.metadata().stream()
          .filter(object ->
              object
                  .path("labels")
                  .path(VerifyRun.NAMESPACE_LABEL)
                  .asText(scope.namespace())
                  .equals(run.namespace()))
          .forEach(object -> VerifyRun.nameOf(object).ifPresent(names::add));
    }
    return names;
  }

  String removeTest() {
    remove(central(ResourceKind.TEST_FAILOVER));
    return "nothing of it is left";
  }

  String removeAll() {
    wait.until(this::recordVolumes);
    removeTest();
    // This cancels a Failover that is still running.
    remove(central(ResourceKind.FAILOVER));
    if (run.quorum().find(run.path(ResourceKind.PROTECTION_GROUP, run.name())).isPresent()) {
      returnToPrimary();
      remove(central(ResourceKind.PROTECTION_GROUP));
    }
    wait.until(this::released);
    remove(atSites(run, ResourceKind.VIRTUAL_MACHINE));
    remove(atSites(run, ResourceKind.POD));
    remove(central(ResourceKind.PROTECTION_REQUEST));
    wait.until(this::recordVolumes);
    remove(atSites(run, ResourceKind.PERSISTENT_VOLUME_CLAIM));
    wait.until(() -> {
      List<String> left = remaining();
      return left.isEmpty()
          ? VerifyState.DONE
          : new VerifyState.Blocked(left.getFirst() + " still exists");
    });
    return awaitVolumes();
  }

  private void returnToPrimary() {
    // A group that is deleted before its first reconcile may still be claimed afterwards.
    wait.until(() ->
        run.group().resource().has("status")
            ? VerifyState.DONE
            : new VerifyState.Blocked(VerifyChecks.NO_STATUS));
    Optional<GroupOwnershipSpec.Holder> owner = run.ownership().map(GroupOwnershipSpec::holder);
    if (owner.isEmpty()
        || Boolean.TRUE.equals(owner.get().unclaimed())
        || run.zone().primary().equals(owner.get().at())) {
      return;
    }
    try {
      wait.until(() -> VerifyChecks.ready(run.group(), run.zone().sites().getLast()));
      String failback = run.failOver(Site.Role.PRIMARY);
      wait.until(() -> VerifyChecks.failover(run.quorum().get(failback)));
    } catch (Failure e) {
      throw failure("the group must fail back before its volume can be deleted: " + e.sentence());
    }
    remove(central(ResourceKind.FAILOVER));
  }

  private VerifyState released() {
    Optional<GroupOwnershipSpec> ownership = run.ownership();
    if (ownership.isEmpty()) {
      return VerifyState.DONE;
    }
    if (Boolean.TRUE.equals(ownership.get().holder().unclaimed())
        && !orEmpty(ownership.get().history()).isEmpty()) {
      warnings.accept(
          "The control plane is older than pgctl, and keeps the group's history in GroupOwnership %s/%s"
              .formatted(run.zone().namespace(), run.namespace() + "." + run.name()));
      return VerifyState.DONE;
    }
    return new VerifyState.Waiting(
        "the control plane has not released the VM; it waits for a minute after a group is deleted");
  }

  /** Deletes the run's objects, and waits until they are gone. */
  private void remove(List<Scope> scopes) {
    wait.until(() -> {
      VerifyState state = VerifyState.DONE;
      for (Scope scope : scopes) {
        for (JsonNode object : scope.metadata()) {
          if (VerifyRun.nameOf(object).equals(Optional.of(run.name()))) {
            delete(scope, object);
            state = new VerifyState.Waiting(describe(scope, object) + " is being deleted");
          }
        }
      }
      return state;
    });
  }

  private static void delete(Scope scope, JsonNode metadata) {
    if (metadata.has("deletionTimestamp")) {
      return;
    }
    String path = ApiServer.path(scope.kind(), scope.namespace(), metadata.path("name").asText());
    try {
      scope.api().deleteUnchanged(path, metadata);
    } catch (Failure e) {
      // The next round reads the object again.
      if (e.kind() != Failure.Kind.CONFLICT && e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Everything that has the run's name in its own, including what controllers made for it. */
  List<String> remaining() {
    List<String> found = new ArrayList<>();
    for (Scope scope : scopes(run)) {
      scope.metadata().stream()
          .filter(object -> object.path("name").asText().contains(run.name()))
          .forEach(object -> found.add(describe(scope, object)));
    }
    return found;
  }

  private VerifyState recordVolumes() {
    for (ApiServer site : run.sites()) {
      site.list(ResourceKind.PERSISTENT_VOLUME_CLAIM, run.namespace()).stream()
          .filter(pvc -> pvc.at("/metadata/name").asText().startsWith(run.name()))
          .map(pvc -> pvc.at("/spec/volumeName").asText())
          .filter(name -> !name.isEmpty())
          .forEach(name -> volumes.add(new Volume(site, name)));
    }
    return VerifyState.DONE;
  }

  /** A provisioner deletes a PersistentVolume after its data, so this covers the storage too. */
  private String awaitVolumes() {
    String result = "no object or volume is left";
    for (Volume volume : volumes) {
      if (!RbacPermission.to("get", ResourceKind.PERSISTENT_VOLUME).isGranted(volume.site(), "")) {
        result = "no object is left; you may not read PersistentVolumes, so those were not checked";
        continue;
      }
      String path = ApiServer.path(ResourceKind.PERSISTENT_VOLUME, null, volume.name());
      String what = "PersistentVolume %s on %s".formatted(volume.name(), volume.site().name());
      Optional<JsonNode> retained = volume.site().find(path).filter(VerifyCleanup::isRetained);
      if (retained.isPresent()) {
        warnings.accept(what + " is retained. " + howToReclaim(retained.get()));
        result = "only retained volumes are left";
        continue;
      }
      wait.until(() ->
          volume.site().find(path).isEmpty()
              ? VerifyState.DONE
              : new VerifyState.Waiting("the provisioner has not deleted " + what));
    }
    return result;
  }

  private static boolean isRetained(JsonNode volume) {
    return volume.at("/spec/persistentVolumeReclaimPolicy").asText().equals("Retain")
        && !volume.path("metadata").has("deletionTimestamp");
  }

  private static String howToReclaim(JsonNode volume) {
    return volume.at("/metadata/annotations").has(ApiGroups.COPY_OF)
        ? "It is a copy, which an administrator can delete"
        : "To delete it with its data, an administrator can set its persistentVolumeReclaimPolicy to Delete";
  }

  private static String describe(Scope scope, JsonNode metadata) {
    return "%s %s/%s on %s"
        .formatted(
            scope.kind().kind(),
            scope.namespace(),
            metadata.path("name").asText(),
            scope.api().name());
  }

  private List<Scope> central(ResourceKind kind) {
    return List.of(new Scope(run.quorum(), kind, run.zone().namespace()));
  }

  private static List<Scope> atSites(VerifyRun run, ResourceKind kind) {
    return run.sites().stream().map(site -> new Scope(site, kind, run.namespace())).toList();
  }

  private static List<Scope> scopes(VerifyRun run) {
    return Stream.concat(
            REQUESTS.stream().map(kind -> new Scope(run.quorum(), kind, run.zone().namespace())),
            WORKLOADS.stream().flatMap(kind -> atSites(run, kind).stream()))
        .toList();
  }
}
