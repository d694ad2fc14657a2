package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.StoredGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Waits until VMs have been released by the groups that they have just left.
 *
 * <p>A group keeps its fencing token on a removed VM for up to a minute, in case the removal is
 * undone. Another group that lists the VM in that time fails validation, so a move would fail.
 */
record FormerGroup(Connection clusters, GroupName next) {

  /** A deleted group takes a minute, and then has to delete the copies. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(90);

  /** Returns without a release too, because the next group's validation then gives the cause. */
  void awaitRelease(List<String> vms) {
    long end = System.nanoTime() + MAX_WAIT.toNanos();
    for (Site site : clusters.workloads()) {
      for (String vm : vms) {
        try {
          awaitRelease(site, vm, Duration.ofNanos(end - System.nanoTime()));
        } catch (Failure failure) {
          // The release deletes the copy at the standby site.
          if (failure.kind() != Failure.Kind.NOT_FOUND) {
            break;
          }
        }
      }
    }
  }

  private void awaitRelease(Site site, String vm, Duration left) {
    String namespace = next.namespace();
    Optional<String> holder =
        site.api()
            .find(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, namespace, vm))
            .flatMap(this::otherGroup);
    if (holder.isEmpty() || stillListing(Groups.list(site, namespace), vm).isPresent()) {
      return;
    }
    String waiting =
        "waiting for group %s to release VM %s"
            .formatted(holder.get().replaceFirst("\\.", "/"), vm);
    try (ProgressPrinter printer = new ProgressPrinter(clusters.terminal(), waiting)) {
      new ObjectWatch(site.api(), ResourceKind.VIRTUAL_MACHINE, namespace, vm)
          .until(now -> otherGroup(now).isEmpty(), printer::update, left);
    }
  }

  /**
   * The other one of these groups that has the VM. A copy follows its original with a delay, so it
   * can still list a VM that has just been removed.
   */
  Optional<Group> stillListing(List<Group> groups, String vm) {
    return groups.stream()
        .filter(group -> !group.name().equals(next.name()) && group.names().contains(vm))
        .filter(group -> isInOriginal(new GroupName(next.namespace(), group.name()), vm))
        .findFirst();
  }

  private boolean isInOriginal(GroupName group, String vm) {
    List<StoredGroup> originals = GroupResources.read(clusters, group).originals();
    return originals.isEmpty()
        || originals.stream().anyMatch(original -> original.group().names().contains(vm));
  }

  private Optional<String> otherGroup(JsonNode vm) {
    return FencingAnnotation.parse(vm.at("/metadata/annotations").path(ApiGroups.CLAIM).asText())
        .map(FencingAnnotation::group)
        .filter(group -> !group.equals(next.namespace() + "." + next.name()));
  }
}
