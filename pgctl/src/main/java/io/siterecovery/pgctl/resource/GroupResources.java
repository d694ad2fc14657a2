package io.siterecovery.pgctl.resource;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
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

  public GroupResources {
    objects = List.copyOf(objects);
    failures = List.copyOf(failures);
  }

  /**
   * @throws Failure if no reachable cluster has the group
   */
  public static GroupResources find(Connection clusters, GroupName name) {
    GroupResources found = GroupSearch.read(clusters, name);
    if (!found.objects.isEmpty()) {
      return found;
    }
    throw found.failures.isEmpty()
        ? new Failure(Failure.Kind.NOT_FOUND, Groups.notFoundMessage(clusters, name))
        : found.failures.getFirst();
  }

  /** Has no objects if no reachable cluster has the group. */
  public static GroupResources read(Connection clusters, GroupName name) {
    return GroupSearch.read(clusters, name);
  }

  /** Reads the group until the condition holds or the timeout ends; returns the last reading. */
  public static GroupResources await(
      Connection clusters, GroupName name, int seconds, Predicate<GroupResources> done) {
    long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    while (true) {
      GroupResources now = GroupSearch.read(clusters, name);
      if (done.test(now) || System.nanoTime() - deadline > 0) {
        return now;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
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
   * The objects to edit. The control plane writes an edit of a copy back to an original at a site,
   * so a copy stands in for such an original if it cannot be read.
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
    if (originals().isEmpty() && isDefinedOnQuorum()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "group %s is defined on the quorum cluster, where it cannot be read, and edits of its copies are reverted. Ask the deployment's administrator, or check your access with: pgctl config test"
              .formatted(name));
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
