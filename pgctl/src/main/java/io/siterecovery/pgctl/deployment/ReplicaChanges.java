package io.siterecovery.pgctl.deployment;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What remains to be done of the {@code linstor} commands that groups list after a site was
 * replaced. Their status may lag, so it is compared with LINSTOR's own state. Pure.
 *
 * @param replicas all that LINSTOR has, also those of other deployments
 */
record ReplicaChanges(List<String> lostNodes, List<Creation> creations, List<Replica> replicas) {

  private static final String NAME = "(\\w[\\w.-]*)";
  private static final Pattern LOST = Pattern.compile("linstor node lost " + NAME);
  private static final Pattern CREATE =
      Pattern.compile("linstor resource create %s %1$s(?: --storage-pool %1$s)?".formatted(NAME));

  record Creation(String node, String resource, @Nullable String pool) {

    boolean isPossible(Map<String, Set<String>> pools) {
      Set<String> own = pools.get(node);
      return own != null && (pool == null || own.contains(pool));
    }

    String location() {
      return pool == null ? node : "%s (storage pool %s)".formatted(node, pool);
    }
  }

  /**
   * @throws Failure if a command is unknown, or a disk would have nothing to sync from
   */
  static ReplicaChanges of(List<String> commands, List<Replica> replicas) {
    Set<String> lost = new TreeSet<>();
    List<Creation> creations = new ArrayList<>();
    for (String command : new TreeSet<>(commands)) {
      Matcher node = LOST.matcher(command);
      Matcher create = CREATE.matcher(command);
      if (node.matches()) {
        lost.add(node.group(1));
      } else if (create.matches()) {
        creations.add(new Creation(create.group(1), create.group(2), create.group(3)));
      } else {
        throw new Failure(
            Failure.Kind.REFUSED,
            "nothing was changed: a group lists the unknown command %s. Upgrade pgctl"
                .formatted(Failure.quoted(command)));
      }
    }
    lost.retainAll(replicas.stream().map(Replica::node).collect(Collectors.toSet()));
    ReplicaChanges listed = new ReplicaChanges(List.copyOf(lost), creations, replicas);
    creations.forEach(listed::requireSource);
    return new ReplicaChanges(
        listed.lostNodes,
        creations.stream()
            .filter(
                creation ->
                    listed
                        .remaining(creation.resource)
                        .noneMatch(replica -> replica.node().equals(creation.node)))
            .toList(),
        replicas);
  }

  boolean isEmpty() {
    return lostNodes.isEmpty() && creations.isEmpty();
  }

  long replicasOn(String node) {
    return replicas.stream()
        .filter(replica -> replica.hasDisk() && replica.node().equals(node))
        .count();
  }

  /** The volumes that have no current data outside the lost nodes. */
  List<String> lastCopies() {
    return replicas.stream()
        .filter(replica -> replica.hasDisk() && lostNodes.contains(replica.node()))
        .map(Replica::resource)
        .distinct()
        .filter(resource -> remaining(resource).noneMatch(Replica::isUpToDate))
        .sorted()
        .toList();
  }

  private void requireSource(Creation creation) {
    if (remaining(creation.resource).noneMatch(Replica::isUpToDate)) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: LINSTOR has no up-to-date replica of %s to sync from. Check that the satellites of the surviving site are online, and that spec.linstor in the ProtectionZone names their controller"
              .formatted(creation.resource));
    }
  }

  private Stream<Replica> remaining(String resource) {
    return replicas.stream()
        .filter(
            replica ->
                replica.resource().equals(resource)
                    && replica.hasDisk()
                    && !lostNodes.contains(replica.node()));
  }
}
