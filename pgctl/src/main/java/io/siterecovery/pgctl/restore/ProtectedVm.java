package io.siterecovery.pgctl.restore;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.replica.ReplicaRepair;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A protected VM at the site where a restore takes place: the active site, or else the one that is
 * still reachable.
 *
 * @param other the other site, if it has responded
 * @param object the VirtualMachine as it was when the command began
 * @param token the newest that the VM has at either site
 * @param ownership is on the quorum cluster, so it is right even if a site's own status is old
 */
record ProtectedVm(
    Site site,
    Optional<Site> other,
    JsonNode object,
    Zone zone,
    FencingAnnotation token,
    GroupOwnershipSpec ownership) {

  private record Copy(Site site, JsonNode vm, FencingAnnotation token) {}

  static ProtectedVm find(Connection clusters, String name) {
    String namespace = clusters.namespace();
    List<Copy> copies = copies(clusters, namespace, name);
    FencingAnnotation token = copies.getFirst().token();
    ApiServer quorum = ReplicaRepair.api(clusters, "quorum");
    String home = "dr-" + token.deployment();
    // The VM's owner can edit the token, so the deployment has to name the site and the namespace.
    Optional<Zone> zone =
        quorum.list(ResourceKind.PROTECTION_ZONE, home).stream()
            .map(Zone::new)
            .filter(
                one -> one.covers(namespace) && copies.stream().allMatch(c -> one.names(c.site())))
            .findFirst();
    Optional<GroupOwnershipSpec> ownership =
        zone.flatMap(one -> ownership(quorum, token))
            .filter(one -> one.namespace().equals(namespace));
    if (zone.isEmpty() || ownership.isEmpty()) {
      throw refusal(
          "no group of deployment %s protects VM %s on %s. Check that pgctl config view has the deployment's names for the clusters"
              .formatted(token.deployment(), name, copies.getFirst().site().name()));
    }
    Copy chosen =
        copies.stream()
            .filter(copy -> copy.site().name().equals(home(ownership.get().holder())))
            .findFirst()
            .orElse(copies.getFirst());
    Optional<Site> other =
        copies.stream().filter(copy -> !copy.equals(chosen)).map(Copy::site).findFirst();
    return new ProtectedVm(chosen.site(), other, chosen.vm(), zone.get(), token, ownership.get());
  }

  /** An interrupted failover leaves a group with its source. */
  private static @Nullable String home(GroupOwnershipSpec.Holder holder) {
    return holder.moving() == null ? holder.at() : holder.moving().from();
  }

  /** The VM at each site that can be read, the one with the newest token first. */
  private static List<Copy> copies(Connection clusters, String namespace, String name) {
    String path = ApiServer.path(ResourceKind.VIRTUAL_MACHINE, namespace, name);
    List<Copy> copies = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    boolean exists = false;
    for (Site site : clusters.workloads()) {
      try {
        Optional<JsonNode> vm = site.api().find(path);
        exists |= vm.isPresent();
        vm.ifPresent(
            one -> tokenOf(one).ifPresent(token -> copies.add(new Copy(site, one, token))));
      } catch (Failure e) {
        failures.add(e);
      }
    }
    if (!copies.isEmpty()) {
      copies.sort(Comparator.comparingLong((Copy copy) -> copy.token().epoch()).reversed());
      return copies;
    }
    if (exists) {
      throw refusal(
          "VM %s is in no protection group. Use KubeVirt's VirtualMachineRestore for it"
              .formatted(name));
    }
    throw failures.isEmpty()
        ? new Failure(
            Failure.Kind.NOT_FOUND,
            "VM %s not found in namespace %s. To list the VMs, run: pgctl get vms -A"
                .formatted(Failure.quoted(name), namespace))
        : failures.getFirst();
  }

  private static Optional<FencingAnnotation> tokenOf(JsonNode vm) {
    return FencingAnnotation.parse(vm.at("/metadata/annotations").path(ApiGroups.CLAIM).asText());
  }

  private static Optional<GroupOwnershipSpec> ownership(ApiServer quorum, FencingAnnotation token) {
    return quorum
        .find(
            ApiServer.path(ResourceKind.GROUP_OWNERSHIP, "dr-" + token.deployment(), token.group()))
        .map(found -> ResourceJson.spec(found, GroupOwnershipSpec.class));
  }

  /** Reads the ownership again, and refuses unless the VM's disks may be switched here now. */
  void requireSettled(Connection clusters) {
    if (isStrandedIn(requireIdle(clusters))) {
      throw refusal(
          "VM %s has not been recovered on %s, so its disks cannot be switched. Follow pgctl status"
              .formatted(name(), site.name()));
    }
  }

  /** Returns the current ownership, unless it shows an operation, or is outdated. */
  GroupOwnershipSpec requireIdle(Connection clusters) {
    GroupOwnershipSpec now =
        ownership(ReplicaRepair.api(clusters, "quorum"), token).orElse(ownership);
    String group = now.namespace() + "/" + now.group();
    if (now.operation() != null || now.epoch() != ownership.epoch()) {
      throw refusal(
          "the disks were not switched, because group %s is failing over. Run this command again when that has finished"
              .formatted(group));
    }
    if (token.epoch() > now.epoch()) {
      throw refusal("group %s is frozen. Run pgctl unfreeze first".formatted(group));
    }
    return now;
  }

  /** Whether only a failover can let the VM run at this site. */
  boolean isStranded() {
    return isStrandedIn(ownership);
  }

  private boolean isStrandedIn(GroupOwnershipSpec group) {
    return !site.name().equals(group.holder().at())
        || (group.leftBehind() != null && group.leftBehind().contains(name()))
        || (group.fromSnapshots() != null
            && group.fromSnapshots().stream().anyMatch(one -> one.virtualMachine().equals(name())));
  }

  /** The epoch of the VM's fencing token at this site; -1 if it has none. */
  static long epochOf(JsonNode vm) {
    return tokenOf(vm).map(FencingAnnotation::epoch).orElse(-1L);
  }

  /** Whether a later state of the VM shows that a failover has begun. */
  boolean isOvertakenIn(JsonNode later) {
    return epochOf(later) != epochOf(object);
  }

  String name() {
    return object.at("/metadata/name").asText();
  }

  String namespace() {
    return object.at("/metadata/namespace").asText();
  }

  ApiServer api() {
    return site.api();
  }

  /** The path of an object in the VM's namespace, or of a cluster-scoped one. */
  String path(ResourceKind kind, String name) {
    return ApiServer.path(kind, namespace(), name);
  }

  /** Empty if that site cannot be read, because a restore must work without it. */
  <T> Optional<T> atOtherSite(Function<ApiServer, T> read) {
    try {
      return other.map(Site::api).map(read);
    } catch (Failure _) {
      return Optional.empty();
    }
  }

  String otherSite() {
    return zone.sites().getFirst().equals(site.name())
        ? zone.sites().getLast()
        : zone.sites().getFirst();
  }

  static Failure refusal(String message) {
    return new Failure(Failure.Kind.REFUSED, message);
  }
}
