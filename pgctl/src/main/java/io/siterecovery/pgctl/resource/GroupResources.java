package io.siterecovery.pgctl.resource;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * The ProtectionGroup objects of one group on all clusters. Users create the original, at a site or
 * in {@code dr-<d>}, and the control plane copies it to the sites that lack it.
 *
 * @param failures one for each cluster that could not be read
 */
public record GroupResources(GroupName name, List<StoredGroup> objects, List<Failure> failures) {

  private static final Duration POLL = Duration.ofMillis(250);

  /**
   * @throws Failure if no reachable cluster has the group
   */
  public static GroupResources find(Connection clusters, GroupName name) {
    GroupResources found = read(clusters, name);
    if (!found.objects.isEmpty()) {
      return found;
    }
    throw found.failures.isEmpty()
        ? new Failure(Failure.Kind.NOT_FOUND, Groups.notFoundMessage(clusters, name))
        : found.failures.getFirst();
  }

  /** Reads the group until the condition holds or the timeout ends; returns the last reading. */
  public static GroupResources await(
      Connection clusters, GroupName name, int seconds, Predicate<GroupResources> done) {
    long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    while (true) {
      GroupResources now = read(clusters, name);
      if (done.test(now) || System.nanoTime() - deadline > 0) {
        return now;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private static GroupResources read(Connection clusters, GroupName name) {
    GroupResources found = new GroupResources(name, new ArrayList<>(), new ArrayList<>());
    Optional<Site> quorum = clusters.site(Site.Role.QUORUM);
    if (clusters.deployment != null) {
      Site named =
          quorum.or(() -> clusters.site(Site.Role.GIVEN)).orElseThrow(GroupResources::needsQuorum);
      Optional<Zone> zone = DeploymentChoice.ofNamespace(clusters, named.api(), name.namespace());
      zone.ifPresent(one -> found.addOriginal(named, one));
      // Another deployment's clusters may have a group of the same name.
      if (zone.filter(one -> clusters.workloads().stream().anyMatch(one::names)).isPresent()) {
        clusters.workloads().forEach(found::addFromSite);
      }
      return found;
    }
    clusters.workloads().forEach(found::addFromSite);
    if (quorum.isPresent() && found.isDefinedOnQuorum()) {
      try {
        DeploymentChoice.ofNamespace(clusters, quorum.get().api(), name.namespace())
            .ifPresent(zone -> found.addOriginal(quorum.get(), zone));
      } catch (Failure e) {
        found.failures.add(e);
      }
    }
    return found;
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
        .anyMatch(
            copy ->
                zone.names(copy.site())
                    || copy.annotation(ApiGroups.COPY_OF).equals(original.uid()));
  }

  public boolean isDefinedOnQuorum() {
    return objects.stream().anyMatch(one -> one.isCopyOfQuorumObject() || !one.isWithItsVms());
  }

  /** More than one if a user applied the group on several clusters. */
  public List<StoredGroup> originals() {
    return objects.stream().filter(StoredGroup::isOriginal).toList();
  }

  public List<StoredGroup> atSites() {
    return objects.stream().filter(StoredGroup::isWithItsVms).toList();
  }

  /** The object at the active site; empty if there is none, or it could not be read. */
  public Optional<StoredGroup> active() {
    return atSites().stream().filter(one -> one.group().isActiveHere()).findFirst();
  }

  /** The object with the most reliable status. */
  public StoredGroup current() {
    return active().orElseGet(objects::getFirst);
  }

  /**
   * The objects to edit. The control plane writes an edit of a copy back to the original, so a copy
   * stands in for an original that cannot be read.
   *
   * @throws Failure during a failover, and while the original and its copy conflict
   */
  public List<StoredGroup> editable() {
    objects.forEach(StoredGroup::requireIdle);
    if (current().group().is("Contested")) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "group %s has conflicting edits on two clusters. Resolve them first: pgctl describe pg %s"
              .formatted(name, current().group().argument()));
    }
    return originals().isEmpty() ? List.of(current()) : originals();
  }

  /** What to tell a user before a change: who may undo it, and what delays it. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    failures.forEach(failure -> warnings.add(failure.sentence()));
    for (StoredGroup original : originals()) {
      original
          .manager()
          .map(
              "%s manages this group and may undo the change. Make the same change in its source."
                  ::formatted)
          .ifPresent(warnings::add);
    }
    return warnings;
  }
}
