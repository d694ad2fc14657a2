package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The VM that {@code pgctl protect} is run for. Other namespaces may have VMs of the same name. */
record ProtectionTarget(Zone zone, String namespace, String vm) {

  /** Whether a ProtectionRequest is for this VM, whatever its name. */
  boolean isOf(JsonNode request) {
    return request.at("/spec/vmNamespace").asText().equals(namespace)
        && request.at("/spec/vmName").asText().equals(vm);
  }

  /** The names for a new request, best first. */
  List<String> requestNames() {
    String hash = Integer.toHexString((namespace + "/" + vm).hashCode());
    return Stream.of(vm, namespace + "-" + vm, "%.200s-%s".formatted(vm.replace('.', '-'), hash))
        .map("protect-"::concat)
        .filter(name -> name.length() <= Names.SUBDOMAIN_LENGTH)
        .toList();
  }

  /**
   * The deployment's name for the site that has the VM. After a failover both have its definition,
   * but only one has a guest, or the disks that the definition names.
   *
   * @throws Failure if the VM is stopped, and could start at either site
   */
  String site(List<Site> workloads) {
    List<String> complete = new ArrayList<>();
    for (Site site : workloads) {
      Optional<String> name = zone.names(site) ? Optional.of(site.name()) : zone.site(site.role());
      Optional<JsonNode> found = name.flatMap(_ -> read(site, ResourceKind.VIRTUAL_MACHINE, vm));
      if (found
          .filter(it -> it.at("/status/printableStatus").asText().equals("Running"))
          .isPresent()) {
        return name.orElseThrow();
      }
      if (found.filter(it -> hasDisks(site, it)).isPresent()) {
        complete.add(name.orElseThrow());
      }
    }
    if (complete.size() > 1) {
      throw new Failure(
          Failure.Kind.CONFLICT,
          "VM %s/%s is stopped, and exists with disks on both %s. Select the one with its current data with --from CLUSTER"
              .formatted(namespace, vm, String.join(" and ", complete)));
    }
    // The control plane checks the choice, and names the other site if the VM runs there.
    return complete.isEmpty() ? zone.primary() : complete.getFirst();
  }

  private boolean hasDisks(Site site, JsonNode definition) {
    return definition
        .at("/spec/template/spec/volumes")
        .valueStream()
        .map(DefinitionCopy::claimOf)
        .filter(claim -> !claim.isEmpty())
        .allMatch(claim -> read(site, ResourceKind.PERSISTENT_VOLUME_CLAIM, claim).isPresent());
  }

  /** Empty also if the site is lost, or the user may not read its VMs. */
  private Optional<JsonNode> read(Site site, ResourceKind kind, String name) {
    try {
      return site.api().find(ApiServer.path(kind, namespace, name));
    } catch (Failure unreadable) {
      return Optional.empty();
    }
  }
}
