package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.NetworkRules;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.NetworkObjects;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Simulates users whose groups have selectors, Services, routes, policies, mapped networks and DNS
 * names. They relabel VMs, edit Services, add policies, delete copies, and exhaust the quota for
 * policies.
 */
final class NetworkChanges extends ScheduledActions {

  private final NetworkRules rules;
  private int policies;

  /**
   * @param mustRecover whether every VM needs its networks at both sites, as for a rescue
   */
  NetworkChanges(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      Oracle oracle,
      boolean mustRecover,
      long until) {
    super(events, random, trace, world, until);
    boolean createsNamespaces = random.chance(0.5);
    world.layout().groups().stream()
        .collect(
            Collectors.toMap(Group::deployment, Group::namespace, (one, _) -> one, TreeMap::new))
        .forEach((deployment, namespace) -> prepare(deployment, namespace, createsNamespaces));
    world.layout().groups().forEach(group -> optIn(group, !mustRecover));
    rules = new NetworkRules(world, createsNamespaces, oracle::found);
    world.at(World.QUORUM).listen(this::disturbFailover);
    if (!mustRecover) {
      world.at(World.QUORUM).listen(this::failBack);
    }
    if (!mustRecover && random.chance(0.3)) {
      withholdNamespace(anyGroup().namespace());
    }
  }

  private void prepare(String deployment, String namespace, boolean createsNamespaces) {
    world.changeTenant(
        deployment, tenant -> NetworkObjects.granted(tenant, namespace, createsNamespaces));
    ApiServer east = world.at(World.EAST);

    east.create(USER, ResourceKind.NETWORK_POLICY, NetworkObjects.defaultDeny(namespace));
    Map.of(World.EAST, "vlan10", World.WEST, "vlan210")
        .forEach((site, network) ->
            world
                .at(site)
                .create(
                    USER,
                    ResourceKind.NETWORK_ATTACHMENT,
                    Objects.object(ResourceKind.NETWORK_ATTACHMENT, namespace, network)));
  }

  private void optIn(Group group, boolean mayBeMisconfigured) {
    ApiServer east = world.at(World.EAST);
    for (Machine machine : group.machines()) {
      east.update(
          Author.SYSTEM, key(machine), vm -> NetworkObjects.connect(group, vm, random.chance(0.5)));
    }
    if (mayBeMisconfigured && random.chance(0.1)) {
      east.update(
          Author.SYSTEM, key(group.machines().getFirst()), NetworkObjects::connectToStorage);
    }
    east.create(USER, ResourceKind.SERVICE, NetworkObjects.service(group));
    for (String host :
        List.of(
            NetworkObjects.dnsName(group), group.name() + "." + NetworkObjects.FOREIGN_DOMAIN)) {
      east.create(USER, ResourceKind.INGRESS, NetworkObjects.ingress(group, host));
    }
    String home = group.onQuorumCluster() ? "dr-" + group.deployment() : group.namespace();
    boolean listsOne = group.machines().getFirst().boot() == null && random.chance(0.5);
    world
        .at(group.onQuorumCluster() ? World.QUORUM : World.EAST)
        .update(
            USER,
            new ObjectKey(ResourceKind.PROTECTION_GROUP, home, group.name()),
            object -> {
              NetworkObjects.optIn(group, spec(object));
              if (listsOne) {
                spec(object)
                    .withArray("virtualMachines")
                    .removeIf(vm -> !vm.path("name").asText().equals(group.members().getFirst()));
              }
            });
  }

  /** The DR site lacks the namespace until the control plane or, later, a user creates it. */
  private void withholdNamespace(String namespace) {
    ApiServer west = world.at(World.WEST);
    west.delete(Author.SYSTEM, new ObjectKey(ResourceKind.NAMESPACE, "", namespace), null);
    west.requireNamespace(namespace);
    later(
        5,
        () ->
            act(
                "user",
                () -> "creates namespace " + namespace,
                () ->
                    west.create(
                        USER,
                        ResourceKind.NAMESPACE,
                        Objects.object(ResourceKind.NAMESPACE, null, namespace))));
  }

  void start() {
    if (random.chance(0.2)) {
      exhaustQuota(World.WEST, 60);
    }
    every(15, this::relabel);
    every(25, this::addPolicy);
    every(15, this::changePort);
    every(25, () -> deleteCopy(anySite(), anyGroup()));
  }

  /** Once everything has settled, users delete their routes. The copies must follow. */
  void end() {
    world.layout().groups().stream()
        .filter(group -> world.isActiveAt(group, World.EAST))
        .forEach(group -> {
          ObjectKey route =
              new ObjectKey(ResourceKind.INGRESS, group.namespace(), NetworkObjects.dnsName(group));
          act(
              "user",
              () -> "deletes " + route,
              () -> world.at(World.EAST).delete(USER, route, null));
        });
  }

  NetworkRules rules() {
    return rules;
  }

  /** A policy is lost after the preflight has passed, and cannot be created again for a while. */
  private void disturbFailover(ApiServer.Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (before != null
        && now != null
        && events.micros() < until
        && now.at("spec", "holder").has("moving")
        && !before.at("spec", "holder").has("moving")
        && random.chance(0.3)) {
      String target = now.text("spec", "holder", "moving", "to");
      world.layout().groups().stream()
          .filter(group -> group.ownershipName().equals(now.key().name()))
          .forEach(group ->
              deleteCopy(target, group)
                  .ifPresent(policy -> rules.lostBeforeVerification(group, policy)));
      exhaustQuota(target, 30);
    }
  }

  /** Some groups return soon after their transfer to the DR site. */
  private void failBack(ApiServer.Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (before == null
        || now == null
        || events.micros() >= until
        || !before.at("spec", "holder").has("moving")
        || !now.text("spec", "holder", "at").equals(World.WEST)
        || random.chance(0.3)) {
      return;
    }
    String name = "back-" + now.version();
    String home = now.key().namespace();
    world.layout().groups().stream()
        .filter(group -> group.ownershipName().equals(now.key().name()))
        .forEach(group ->
            events.after(
                random.between(10, 20) * EventQueue.SECOND,
                () ->
                    act(
                        "user",
                        () -> "requests " + name + " for " + group,
                        () ->
                            change
                                .server()
                                .create(
                                    USER,
                                    ResourceKind.FAILOVER,
                                    Objects.failover(home, name, group, World.EAST, false)))));
  }

  private void exhaustQuota(String site, int withinSeconds) {
    trace.log("user", () -> "exhausts the quota for policies on " + site);
    world.at(site).exhaustQuota(ResourceKind.NETWORK_POLICY, true);
    later(withinSeconds, () -> world.at(site).exhaustQuota(ResourceKind.NETWORK_POLICY, false));
  }

  private Optional<ObjectKey> deleteCopy(String site, Group group) {
    List<ObjectKey> copies =
        world
            .at(site)
            .list(ResourceKind.NETWORK_POLICY, group.namespace())
            .filter(policy -> !policy.annotation(ApiGroups.COPY_OF).isEmpty())
            .map(Stored::key)
            .toList();
    if (copies.isEmpty()) {
      return Optional.empty();
    }
    ObjectKey copy = random.of(copies);
    act(
        "user",
        () -> "deletes " + copy + " on " + site,
        () -> world.at(site).delete(USER, copy, null));
    return Optional.of(copy);
  }

  private void addPolicy() {
    Group group = anyGroup();
    String site = activeSite(group);
    String name = "policy-" + ++policies;
    act(
        "user",
        () -> "creates %s for %s on %s".formatted(name, group, site),
        () ->
            world
                .at(site)
                .create(USER, ResourceKind.NETWORK_POLICY, NetworkObjects.policy(group, name)));
  }

  /** An edit at the DR site is synced back to the original. */
  private void changePort() {
    Group group = anyGroup();
    String site = activeSite(group);
    ObjectKey key = new ObjectKey(ResourceKind.SERVICE, group.namespace(), group.name());
    int port = random.between(1024, 9999);
    act(
        "user",
        () -> "changes the port of %s on %s".formatted(key, site),
        () ->
            edit(
                world.at(site),
                USER,
                key,
                service -> service.withObject("/spec/ports/0").put("port", port)));
  }

  private String activeSite(Group group) {
    return world.isActiveAt(group, World.WEST) ? World.WEST : World.EAST;
  }

  private void relabel() {
    Group group = anyGroup();
    Machine machine = random.of(group.machines());
    String site = activeSite(group);
    String value = random.chance(0.5) ? group.name() : "none";
    act(
        "user",
        () -> "labels %s on %s with %s".formatted(machine, site, value),
        () ->
            edit(
                world.at(site),
                USER,
                key(machine),
                vm -> vm.withObject("/metadata/labels").put(NetworkObjects.LABEL, value)));
  }

  private static ObjectKey key(Machine machine) {
    return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
  }
}
