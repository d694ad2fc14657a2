package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.NetworkObjects;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The invariants of selectors, included resources, network mappings and DNS names. */
public final class NetworkRules {

  /**
   * A planned failover that has fenced its source.
   *
   * @param policies those that selected the group's VMs at that moment, and that no user has
   *     deleted since
   */
  private record Planned(String target, Set<ObjectKey> policies) {}

  private static final List<String> SITES = List.of(World.EAST, World.WEST);

  private final World world;
  private final boolean createsNamespaces;
  private final BiConsumer<String, String> found;
  private final Map<Group, Planned> planned = new HashMap<>();

  /** The active site of each epoch that had one. */
  private final Map<Group, Map<Long, String>> activeSites = new HashMap<>();

  private final Set<String> copies = new HashSet<>();
  private final Map<Group, Set<List<String>>> lists = new HashMap<>();
  private final Set<Machine> removedByUser = new HashSet<>();

  /**
   * Namespaces in which a user has deleted or paused a group, or deleted a VM. Those that are
   * created again have none of the network features.
   */
  private final Set<String> reset = new HashSet<>();

  public NetworkRules(World world, boolean createsNamespaces, BiConsumer<String, String> found) {
    this.world = world;
    this.createsNamespaces = createsNamespaces;
    this.found = found;
    world.servers().forEach(server -> server.listen(this::landed));
  }

  /** The policy was deleted so early that the failover must notice. */
  public void lostBeforeVerification(Group group, ObjectKey policy) {
    Planned failover = planned.get(group);
    if (failover != null && policies(other(failover.target()), group).contains(policy)) {
      failover.policies().add(policy);
    }
  }

  private void landed(Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (change.author().human()
        && List.of(ResourceKind.VIRTUAL_MACHINE, ResourceKind.PROTECTION_GROUP)
            .contains(change.key().kind())
        && (now == null || now.deleting() || now.at("spec", "paused").asBoolean())) {
      world.layout().groups().stream()
          .filter(group ->
              List.of(group.namespace(), "dr-" + group.deployment())
                  .contains(change.key().namespace()))
          .forEach(group -> reset.add(group.namespace()));
    }
    if (now == null) {
      if (change.author().human()) {
        planned.values().forEach(failover -> failover.policies().remove(change.key()));
      }
      return;
    }
    if (change.author().ours()) {
      checkGranted(change, now);
      if (before == null) {
        copies.add(now.uid());
      } else if (!copies.contains(now.uid())
          && !reset.contains(now.key().namespace())
          && !definition(before).equals(definition(now))) {
        found.accept(
            "OriginalsKeepTheirNetworks",
            "the original %s on %s was changed from %s to %s"
                .formatted(now.key(), change.server().name(), definition(before), definition(now)));
      }
    }
    for (Group group : world.layout().groups()) {
      ResourceKind kind = now.key().kind();
      boolean isNamed = now.key().name().equals(group.ownershipName());
      if (isNamed && kind.equals(ResourceKind.GROUP_OWNERSHIP)) {
        ownershipChanged(group, before, now);
      } else if (isNamed && kind.equals(ResourceKind.DNS_ENDPOINT)) {
        checkName(group, before, now);
      } else if (kind.equals(ResourceKind.PROTECTION_GROUP) && StoredState.isOf(group, now)) {
        checkMembers(group, change, now);
      } else if (kind.equals(ResourceKind.VIRTUAL_MACHINE)
          && change.author().ours()
          && before != null
          && now.key().namespace().equals(group.namespace())
          && group.members().contains(now.key().name())
          && WriteRules.halted(before)
          && !WriteRules.halted(now)) {
        checkClosed(group, change.server());
      }
    }
  }

  private void ownershipChanged(Group group, @Nullable Stored before, Stored now) {
    activeSites
        .computeIfAbsent(group, _ -> new HashMap<>())
        .put(now.at("spec", "epoch").asLong(), now.text("spec", "holder", "at"));
    String target = now.text("spec", "holder", "moving", "to");
    Optional<Ownership.Lock> lock = StoredState.read(now).lock();
    boolean isPlanned =
        lock.flatMap(held ->
                world
                    .at(World.QUORUM)
                    .get(ResourceKind.FAILOVER, now.key().namespace(), held.failover()))
            .filter(failover -> failover.text("spec", "failoverType").equals("planned"))
            .isPresent();
    if (!isPlanned || reset.contains(group.namespace())) {
      planned.remove(group);
    } else if (!target.isEmpty() && before != null && !before.at("spec", "holder").has("moving")) {
      planned.put(group, new Planned(target, policies(other(target), group)));
    }
  }

  private Set<ObjectKey> policies(String site, Group group) {
    return world
        .at(site)
        .list(ResourceKind.NETWORK_POLICY, group.namespace())
        .filter(policy ->
            List.of("", group.name())
                .contains(policy.text("spec", "podSelector", "matchLabels", NetworkObjects.LABEL)))
        .map(Stored::key)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** PoliciesPrecedeVms: no planned failover starts a VM before its policies exist. */
  private void checkClosed(Group group, ApiServer site) {
    Planned failover = planned.get(group);
    if (failover != null && failover.target().equals(site.name())) {
      failover.policies().stream()
          .filter(policy -> site.get(policy).isEmpty())
          .forEach(policy ->
              found.accept(
                  "PoliciesPrecedeVms",
                  "%s was started on %s without %s".formatted(group, site.name(), policy)));
    }
  }

  /**
   * DnsFollowsActiveSite: a DNSEndpoint names the active site of its epoch, and never returns to an
   * earlier one.
   */
  private void checkName(Group group, @Nullable Stored before, Stored now) {
    String site = activeSites.getOrDefault(group, Map.of()).getOrDefault(epoch(now), "");
    if (before != null && epoch(now) < epoch(before)) {
      found.accept(
          "DnsFollowsActiveSite",
          "%s went from epoch %d to %d".formatted(now.key(), epoch(before), epoch(now)));
    } else if (!now.at("spec", "endpoints").isEmpty() && (site.isEmpty() || !names(now, site))) {
      found.accept(
          "DnsFollowsActiveSite",
          "%s has %s, but the active site of epoch %d is '%s'"
              .formatted(now.key(), now.at("spec"), epoch(now), site));
    }
  }

  private static long epoch(Stored endpoint) {
    return FencingToken.parse(endpoint.annotation(ApiGroups.CLAIM)).orElseThrow().epoch();
  }

  private static boolean names(Stored endpoint, String site) {
    return endpoint
        .tree()
        .at("/spec/endpoints/0/targets/0")
        .asText()
        .equals(NetworkObjects.address(site));
  }

  /**
   * WritesStayWithinGrants: no namespace, host name or network outside the deployment's grants is
   * written.
   */
  private void checkGranted(Change change, Stored now) {
    String what = change.author().who() + " wrote " + now.key();
    String domain = "." + NetworkObjects.domain(change.author().deployment());
    Stream.of("host", "dnsName")
        .flatMap(field -> now.at("spec").findValuesAsText(field).stream())
        .filter(host ->
            !host.endsWith(domain) && (change.before() == null || copies.contains(now.uid())))
        .forEach(host -> found.accept("WritesStayWithinGrants", what + " with the name " + host));
    if (now.key().kind().equals(ResourceKind.NAMESPACE)
        && change.before() == null
        && !createsNamespaces) {
      found.accept("WritesStayWithinGrants", what + " without the right to create namespaces");
    }
    if (now.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)
        && now.at("spec").toString().contains(NetworkObjects.FOREIGN_NAMESPACE + "/")) {
      found.accept("WritesStayWithinGrants", what + " with a network in another namespace");
    }
  }

  /** OriginalsKeepTheirNetworks: the parts of an object that its copy has in another form. */
  private static List<JsonNode> definition(Stored object) {
    if (object.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      return List.of(
          object.at("spec", "template", "metadata"),
          object.at("spec", "template", "spec", "networks"));
    }
    if (!ResourceKind.NETWORKING.contains(object.key().kind())) {
      return List.of();
    }
    ObjectNode annotations = object.tree().deepCopy().withObject("/metadata/annotations");
    annotations.properties().removeIf(one -> one.getKey().startsWith(ApiGroups.PREFIX));
    return List.of(object.at("spec", "clusterIP"), annotations);
  }

  /**
   * OnlyUsersRemoveMembers: only a user's edit of the list removes a VM from its group. A copy may
   * repeat an earlier list of its original, which a paused instance can report late.
   */
  private void checkMembers(Group group, Change change, Stored now) {
    Stored before = change.before();
    Set<List<String>> earlier = lists.computeIfAbsent(group, _ -> new HashSet<>());
    if (!copies.contains(now.uid())) {
      earlier.add(StoredState.names(before == null ? now : before));
    } else if (change.author().ours() && earlier.contains(StoredState.names(now))) {
      return;
    }
    for (Machine machine : group.machines()) {
      if (!StoredState.lists(now, machine)
          && before != null
          && StoredState.lists(before, machine)) {
        if (change.author().human()) {
          removedByUser.add(machine);
        } else if (!removedByUser.contains(machine)) {
          found.accept(
              "OnlyUsersRemoveMembers",
              "%s removed %s from %s on %s"
                  .formatted(change.author().who(), machine, group, change.server().name()));
        }
      }
    }
  }

  /** Checks what must hold once faults have ended, for each group that has an active site. */
  public void checkEnd() {
    for (Group group : world.layout().groups()) {
      SITES.stream()
          .filter(site -> world.isActiveAt(group, site) && !reset.contains(group.namespace()))
          .forEach(site -> checkEnd(group, site));
    }
  }

  private void checkEnd(Group group, String site) {
    if (world
        .at(World.QUORUM)
        .get(ResourceKind.DNS_ENDPOINT, "dr-" + group.deployment(), group.ownershipName())
        .filter(endpoint -> names(endpoint, site))
        .isEmpty()) {
      found.accept(
          "DnsFollowsActiveSite",
          "the name of %s does not point to its active site %s".formatted(group, site));
    }
    Stored definition =
        world
            .at(site)
            .get(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
            .orElseThrow();
    lists.getOrDefault(group, Set.of()).stream()
        .flatMap(List::stream)
        .filter(vm -> removedByUser.stream().noneMatch(removed -> removed.name().equals(vm)))
        .filter(vm -> !StoredState.names(definition).contains(vm))
        .forEach(vm ->
            found.accept(
                "OnlyUsersRemoveMembers", "%s has lost %s on %s".formatted(group, vm, site)));
    for (Machine machine : group.machines()) {
      boolean isSelected =
          world
              .at(site)
              .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
              .filter(vm ->
                  vm.text("metadata", "labels", NetworkObjects.LABEL).equals(group.name())
                      && !WriteRules.halted(vm))
              .isPresent();
      if (isSelected
          && !StoredState.lists(definition, machine)
          && !definition
              .at("status", "unprotected")
              .findValuesAsText("name")
              .contains(machine.name())) {
        found.accept(
            "OnlyUsersRemoveMembers",
            machine + " is selected, but neither listed nor reported by " + group);
      }
    }
    ApiServer standby = world.at(other(site));
    policies(site, group).stream()
        .filter(policy -> standby.get(policy).isEmpty())
        .forEach(policy ->
            found.accept("PoliciesPrecedeVms", policy + " was never synced to " + standby.name()));
    ObjectKey route =
        new ObjectKey(ResourceKind.INGRESS, group.namespace(), NetworkObjects.dnsName(group));
    if (site.equals(World.EAST)
        && standby.get(route).isPresent() != world.at(site).get(route).isPresent()) {
      found.accept("UnusedCopiesAreDeleted", route + " exists at only one site");
    }
  }

  private static String other(String site) {
    return site.equals(World.EAST) ? World.WEST : World.EAST;
  }
}
