package io.siterecovery.pgctl.resource;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the objects of one group from the clusters that can have one. */
final class GroupSearch {

  private final GroupName name;
  private final List<StoredGroup> objects = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();

  private GroupSearch(GroupName name) {
    this.name = name;
  }

  static GroupResources read(Connection clusters, GroupName name) {
    GroupSearch search = new GroupSearch(name);
    search.addFrom(clusters);
    return search.found();
  }

  private GroupResources found() {
    return new GroupResources(name, objects, failures);
  }

  private void addFrom(Connection clusters) {
    Optional<Site> quorum = clusters.site(Site.Role.QUORUM);
    if (clusters.deployment != null) {
      Site named =
          quorum.or(() -> clusters.site(Site.Role.GIVEN)).orElseThrow(GroupSearch::needsQuorum);
      Optional<Zone> zone = DeploymentChoice.ofNamespace(clusters, named.api(), name.namespace());
      zone.ifPresent(one -> addOriginal(named, one));
      // Another deployment's clusters may have a group of the same name.
      if (zone.filter(one -> clusters.workloads().stream().anyMatch(one::names)).isPresent()) {
        clusters.workloads().forEach(this::addFromSite);
      }
      return;
    }
    clusters.workloads().forEach(this::addFromSite);
    if (quorum.isPresent() && found().isDefinedOnQuorum()) {
      try {
        DeploymentChoice.ofNamespace(clusters, quorum.get().api(), name.namespace())
            .ifPresent(zone -> addOriginal(quorum.get(), zone));
      } catch (Failure e) {
        failures.add(e);
      }
    }
  }

  private static Failure needsQuorum() {
    return Failure.configuration(
        "--deployment requires the quorum cluster. Register it with pgctl config add-cluster --role quorum");
  }

  private void addFromSite(Site site) {
    try {
      StoredGroup.read(site, ResourceKind.PROTECTION_GROUP, name.namespace(), name.name())
          .ifPresent(objects::add);
    } catch (Failure e) {
      failures.add(e);
    }
  }

  private void addOriginal(Site quorum, Zone zone) {
    StoredGroup.read(quorum, ResourceKind.PROTECTION_GROUP, zone.namespace(), name.name())
        .filter(original -> original.vmNamespace().equals(name.namespace()))
        .filter(original -> objects.isEmpty() || isSourceOfCopies(original, zone))
        .ifPresent(objects::addFirst);
  }

  /** A copy keeps the uid of its first original, so the names of the clusters count too. */
  private boolean isSourceOfCopies(StoredGroup original, Zone zone) {
    return objects.stream()
        .anyMatch(copy ->
            zone.names(copy.site()) || copy.annotation(ApiGroups.COPY_OF).equals(original.uid()));
  }
}
