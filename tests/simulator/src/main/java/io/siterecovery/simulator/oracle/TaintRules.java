package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.QuorumTaints;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * OnlyRecordedUntaints: the control plane removes only DRBD's taint from a node, only for a
 * Failover that has recorded it, and only if this affects no other group. With force, groups of the
 * same deployment that the record names may be affected.
 */
final class TaintRules {

  /** Time from an API server's answer until a write that depends on it takes effect. */
  private static final long ONE_CALL = 100 * EventQueue.MILLI;

  private final World world;
  private final StoredState truth;
  private final LongSupplier now;
  private final BiConsumer<String, String> found;

  /** When each VM got its fencing token. Until then other deployments treat it as unprotected. */
  private final Map<String, Long> claimedAt = new HashMap<>();

  /** A user can delete a Failover while a paused instance still has its write to send. */
  private record Deleted(Stored failover, long at) {}

  private final List<Deleted> deleted = new ArrayList<>();

  TaintRules(World world, StoredState truth, LongSupplier now, BiConsumer<String, String> found) {
    this.world = world;
    this.truth = truth;
    this.now = now;
    this.found = found;
  }

  void landed(Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      recordToken(change);
    }
    if (change.key().kind().equals(ResourceKind.FAILOVER) && before != null && now == null) {
      deleted.add(new Deleted(before, this.now.getAsLong()));
    }
    if (!change.author().ours() || !change.key().kind().equals(ResourceKind.NODE)) {
      return;
    }
    String node = change.key().name();
    String who = change.author().who();
    if (before != null
        && now != null
        && withoutRelease(before).equals(withoutRelease(now))
        && !before
            .annotation(ApiGroups.DRBD_RELEASE)
            .equals(now.annotation(ApiGroups.DRBD_RELEASE))) {
      Stream.of(now.annotation(ApiGroups.DRBD_RELEASE).split(",", -1))
          .filter(disk ->
              !before.annotation(ApiGroups.DRBD_RELEASE).contains(disk)
                  && !mayRelease(disk, change))
          .forEach(disk ->
              found.accept("OnlyRecordedUntaints", who + " released " + disk + " on " + node));
      return;
    }
    if (before == null || now == null || !rest(before).equals(rest(now))) {
      found.accept("OnlyRecordedUntaints", who + " changed more than the DRBD taint on " + node);
      return;
    }
    Set<String> refusals = new TreeSet<>();
    for (Stored failover : takingOff(change.author().deployment(), node, change)) {
      Optional<String> harmed = harmed(failover, change.author().deployment(), change);
      if (harmed.isEmpty()) {
        return;
      }
      refusals.add(failover.key().name() + " recorded the removal, but " + harmed.get());
    }
    found.accept(
        "OnlyRecordedUntaints",
        who
            + " untainted "
            + node
            + ": "
            + (refusals.isEmpty() ? "no Failover recorded the removal" : refusals));
  }

  /** A user has forced the disk's group to this site, and no replica that runs there is newer. */
  private boolean mayRelease(String resource, Change change) {
    String site = change.server().name();
    DrbdResource disk = world.resources().get(resource);
    if (disk == null
        || disk.replicas().stream()
            .anyMatch(other ->
                other.site().equals(site)
                    && other.isUp()
                    && other.content() > disk.on(change.key().name()).content())) {
      return false;
    }
    return world.layout().groups().stream()
        .filter(group ->
            group.machines().stream()
                .anyMatch(
                    vm -> vm.claims().stream().anyMatch(pvc -> world.disk(vm, pvc).equals(disk))))
        .anyMatch(group ->
            world
                .at(World.QUORUM)
                .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
                .anyMatch(f ->
                    f.text("spec", "protectionGroup").equals(group.name())
                        && f.text("spec", "targetCluster").equals(site)
                        && f.at("spec", "force").asBoolean()));
  }

  private static JsonNode withoutRelease(Stored node) {
    ObjectNode tree = node.tree().deepCopy();
    tree.withObject("/metadata").remove(List.of("resourceVersion", "generation"));
    tree.withObject("/metadata/annotations").remove(ApiGroups.DRBD_RELEASE);
    return tree;
  }

  private void recordToken(Change change) {
    String vm = change.server().name() + "/" + change.key();
    if (change.now() == null || change.now().annotation(ApiGroups.CLAIM).isEmpty()) {
      claimedAt.remove(vm);
    } else {
      claimedAt.putIfAbsent(vm, now.getAsLong());
    }
  }

  /** The parts of the node that must not change: everything except its version and this taint. */
  private static JsonNode rest(Stored node) {
    ObjectNode tree = node.tree().deepCopy();
    ObjectNode meta = (ObjectNode) tree.get("metadata");
    meta.remove(List.of("resourceVersion", "generation"));

    List<JsonNode> others = new ArrayList<>();
    node.at("spec", "taints")
        .forEach(taint -> {
          if (!taint.path("key").asText().equals(QuorumTaints.LOST)) {
            others.add(taint);
          }
        });
    ((ObjectNode) tree.get("spec")).remove("taints");
    return tree.put("others", others.toString());
  }

  private List<Stored> takingOff(String deployment, String node, Change change) {
    return Stream.concat(
            world.at(World.QUORUM).list(ResourceKind.FAILOVER, null),
            deleted.stream()
                .filter(d -> d.at() >= change.author().decidedAt())
                .map(Deleted::failover))
        .filter(f -> f.key().namespace().equals("dr-" + deployment))
        .filter(f -> f.text("status", "targetCluster").equals(change.server().name()))
        .filter(f -> texts(f, "removed").contains(QuorumTaints.LOST + " on " + node))
        .toList();
  }

  /** VMs on the node that must not be overridden; empty if there are none. */
  private Optional<String> harmed(Stored failover, String deployment, Change change) {
    List<String> despite = texts(failover, "despite");
    boolean forced = failover.at("spec", "force").asBoolean();
    String own = failover.text("status", "operation", "group");
    for (Guest guest :
        world
            .kubeVirt(change.server().name())
            .guests()
            .filter(g -> !g.isOff() && g.node().equals(change.key().name()))
            .filter(this::couldBeSeen)
            .toList()) {
      Group of = truth.groupOf(guest.machine().namespace(), guest.machine().name()).orElseThrow();
      boolean mine = ours(of, deployment) && named(of).equals(own);
      boolean passedOver = ours(of, deployment) && forced && despite.contains(named(of));
      if (!mine && !passedOver && isKnown(guest, of, deployment)) {
        return Optional.of(guest + " is on the node");
      }
    }
    return Optional.empty();
  }

  /**
   * The API server lists the VMs of a node right before the taint is removed. No guard keeps
   * KubeVirt from placing another VM there between that answer and the write. Objects have the time
   * of their creation in whole seconds.
   */
  private boolean couldBeSeen(Guest guest) {
    return world
        .at(guest.site())
        .get(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            guest.machine().namespace(),
            guest.machine().name())
        .filter(vmi ->
            now.getAsLong() - world.at(guest.site()).createdAt(vmi) < EventQueue.SECOND + ONE_CALL)
        .isEmpty();
  }

  /**
   * Whether the last list showed that the VM belongs to a group. Its own deployment knows that even
   * without a fencing token, for example if the VM was just recreated.
   */
  private boolean isKnown(Guest guest, Group group, String deployment) {
    ObjectKey vm =
        new ObjectKey(
            ResourceKind.VIRTUAL_MACHINE, guest.machine().namespace(), guest.machine().name());
    Long claimed = claimedAt.get(guest.site() + "/" + vm);
    return (claimed != null && now.getAsLong() - claimed >= ONE_CALL)
        || (ours(group, deployment) && truth.isMember(group, guest.machine()));
  }

  private static boolean ours(Group group, String deployment) {
    return group.deployment().equals(deployment);
  }

  private static String named(Group group) {
    return group.namespace() + "/" + group.name();
  }

  private static List<String> texts(Stored failover, String list) {
    List<String> texts = new ArrayList<>();
    failover.at("status", "operation", "taints", list).forEach(t -> texts.add(t.asText()));
    return texts;
  }
}
