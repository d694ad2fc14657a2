package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs commands such as {@code power off cluster1}. Each response describes the new state. */
final class FaultInjector {

  /**
   * @param accepted false if the command is invalid and nothing was done
   */
  record Response(boolean accepted, String text) {

    static Response done(String text, Object... values) {
      return new Response(true, text.formatted(values));
    }

    static Response refused(String text, Object... values) {
      return new Response(false, text.formatted(values));
    }
  }

  private static final List<Role> SITES = List.of(Role.PRIMARY, Role.DR);

  private final Hardware hardware;
  private final DrbdHosts drbd;
  private final Optional<KafkaBroker> kafka;
  private final Optional<SiteRebuild> rebuild;

  FaultInjector(Hardware hardware) {
    this(hardware, Optional.empty(), Optional.empty());
  }

  FaultInjector(Hardware hardware, Optional<KafkaBroker> kafka, Optional<SiteRebuild> rebuild) {
    this.rebuild = rebuild;
    this.kafka = kafka;
    this.hardware = hardware;
    this.drbd = hardware.drbd();
  }

  synchronized Response execute(List<String> words) {
    String request = words.stream().limit(2).collect(Collectors.joining(" "));
    List<String> names = words.stream().skip(2).toList();
    return switch (request) {
      case "power off" -> power(names, this::powerOff, this::powerOff);
      case "power on" ->
          power(
              names,
              (site, clusters) -> powerOn(site, clusters, Hardware.VIRT_API_START),
              this::powerOn);
      // The first name is the outage of virt-api in seconds.
      case "power on-slowly" ->
          power(
              names.subList(1, names.size()),
              (site, clusters) ->
                  powerOn(site, clusters, Duration.ofSeconds(Long.parseLong(names.getFirst()))),
              this::powerOn);
      case "agents off" -> agents(names, false);
      case "agents on" -> agents(names, true);
      case "link cut" -> link(names, true);
      case "link heal" -> link(names, false);
      case "api stop" -> api(names, false);
      case "api start" -> api(names, true);
      case "kafka stop" -> kafka(KafkaBroker::stop);
      case "kafka start" -> kafka(names.isEmpty() ? KafkaBroker::start : KafkaBroker::startEmpty);
      case "site rebuild" ->
          rebuild
              .map(sites -> sites.rebuild(String.join(" ", names)))
              .orElseGet(() -> Response.refused("sites cannot be rebuilt in this environment"));
      case "module unload" -> module(names, this::unload);
      case "module load" -> module(names, this::load);
      case "writes count" -> writes();
      case "operator stop" -> operator(names, true);
      case "operator start" -> operator(names, false);
      case "operator full" -> space(names, true);
      case "operator free" -> space(names, false);
      default -> Response.refused("unknown command \"%s\"", request);
    };
  }

  private Response kafka(Function<KafkaBroker, Response> action) {
    return kafka.map(action).orElseGet(() -> Response.refused("this environment has no Kafka"));
  }

  // --- power ---

  private interface OfSite {
    Response apply(Role site, EmbeddedClusters clusters);
  }

  private interface OfNode {
    Response apply(String node);
  }

  private Response power(List<String> names, OfSite ofSite, OfNode ofNode) {
    String name = String.join(" ", names);
    Optional<Role> site = site(name);
    if (site.isPresent()) {
      return hardware
          .ownClusters()
          .map(clusters -> ofSite.apply(site.get(), clusters))
          .orElseGet(() -> notOurs(site.get()));
    }
    return isNode(name) ? ofNode.apply(name) : unknown(name, "site or node");
  }

  private Response powerOff(Role site, EmbeddedClusters clusters) {
    if (hardware.isDark(site)) {
      return Response.done("%s is already off; nothing was changed", site.cluster());
    }
    long open = disksInUse(site.nodes());
    hardware.powerOff(site);
    return Response.done(
        "%s is off, including its API server, nodes and agents. Disks in use at power-off:"
            + " %d. To power it on: bin/sandbox power on %1$s",
        site.cluster(), open);
  }

  private Response powerOn(Role site, EmbeddedClusters clusters, Duration virtApiStart) {
    boolean all = site.nodes().stream().allMatch(drbd::isPowered);
    if (all && clusters.server(site).isServing()) {
      return Response.done("%s is already on; nothing was changed", site.cluster());
    }
    hardware.powerOn(site, virtApiStart);
    return hardware.areAgentsOff(site)
        ? isOnWithoutAgents(site.cluster(), site)
        : Response.done(
            "%s is on. Its API server is up, and its nodes and agents are starting",
            site.cluster());
  }

  private Response powerOff(String node) {
    if (!drbd.isPowered(node)) {
      return Response.done("%s is already off; nothing was changed", node);
    }
    long open = disksInUse(List.of(node));
    hardware.powerOff(node);
    return Response.done(
        "%s is off, including its agent. Disks in use at power-off: %d. The VMIs, pods and volume"
            + " attachments of its VMs are left in place. To power it on: bin/sandbox power on %1$s",
        node, open);
  }

  private Response powerOn(String node) {
    Role site = siteOf(node);
    if (hardware.isDark(site)) {
      return isOff(site);
    }
    if (drbd.isPowered(node)) {
      return Response.done("%s is already on; nothing was changed", node);
    }
    hardware.powerOn(node);
    return hardware.areAgentsOff(site)
        ? isOnWithoutAgents(node, site)
        : Response.done("%s is on, and its agent is starting", node);
  }

  private static Response isOnWithoutAgents(String name, Role site) {
    return Response.done(
        "%s is on, but the site's agents are off. To start them: bin/sandbox agents on %s",
        name, site.cluster());
  }

  private long disksInUse(List<String> nodes) {
    return nodes.stream().mapToLong(node -> drbd.openOn(node).size()).sum();
  }

  // --- agents ---

  private Response agents(List<String> names, boolean on) {
    String name = String.join(" ", names);
    Optional<Role> site = site(name);
    if (site.isEmpty()) {
      return Response.refused(
          "unknown site %s. Valid names: %s, %s",
          quoted(name), describe(Role.PRIMARY), describe(Role.DR));
    }
    String cluster = site.get().cluster();
    if (hardware.areAgentsOff(site.get()) != on) {
      return Response.done(
          "the agents of %s are already %s; nothing was changed", cluster, on ? "on" : "off");
    }
    hardware.switchAgents(site.get(), on);
    return on
        ? Response.done("the agents of %s are on, and run on every node that has power", cluster)
        : Response.done(
            "the agents of %s are off, and stay off after a power cut. To start them:"
                + " bin/sandbox agents on %1$s",
            cluster);
  }

  // --- links ---

  /** Between two nodes or sites; without names, between the sites. */
  private Response link(List<String> names, boolean cut) {
    if (!names.isEmpty() && names.size() != 2) {
      return Response.refused("specify two nodes, or none for all links between the sites");
    }
    List<List<String>> ends = new ArrayList<>();
    for (String name : names.isEmpty() ? sites() : names) {
      if (!isNode(name) && site(name).isEmpty()) {
        return unknown(name, "site or node");
      }
      ends.add(site(name).map(Role::nodes).orElse(List.of(name)));
    }
    List<String> here = ends.getFirst();
    List<String> there = ends.getLast();
    if (here.equals(there) && here.size() == 1) {
      return Response.refused("specify two different nodes");
    }
    int changed = cut ? drbd.cutLinks(here, there) : drbd.healLinks(here, there);
    String where = names.isEmpty() ? "between the sites" : "between " + String.join(" and ", names);
    String now = cut ? "cut" : "up";
    return changed == 0
        ? Response.done("replication %s is already %s; nothing was changed", where, now)
        : Response.done(
            "replication %s is %s (links: %d)%s", where, now, changed, cut ? delay() : "");
  }

  private String delay() {
    Duration timeout =
        drbd instanceof DrbdWorld model ? model.admin().behavior().peerTimeout() : Duration.ZERO;
    return timeout.isZero()
        ? ""
        : ". DRBD keeps reporting Connected until it times out in %d s"
            .formatted(Math.ceilDiv(timeout.toMillis(), 1000));
  }

  // --- API servers ---

  private Response api(List<String> names, boolean start) {
    String name = String.join(" ", names);
    Optional<Role> cluster =
        Stream.of(Role.values()).filter(role -> isCalled(role, name)).findFirst();
    if (cluster.isEmpty()) {
      return Response.refused(
          "unknown cluster %s. Valid names: %s",
          quoted(name),
          Stream.of(Role.values()).map(FaultInjector::describe).collect(Collectors.joining(", ")));
    }
    return hardware
        .ownClusters()
        .map(clusters -> api(cluster.get(), clusters, start))
        .orElseGet(() -> notOurs(cluster.get()));
  }

  private Response api(Role role, EmbeddedClusters clusters, boolean start) {
    if (hardware.isDark(role)) {
      return isOff(role);
    }
    boolean serving = clusters.server(role).isServing();
    if (serving == start) {
      return Response.done(
          "the API server of %s is already %s; nothing was changed",
          role.cluster(), start ? "running" : "stopped");
    }
    if (start) {
      clusters.server(role).resume();
      return Response.done("the API server of %s is running", role.cluster());
    }
    clusters.server(role).stop();
    return Response.done(
        "the API server of %s is stopped; everything else keeps running. To start it again:"
            + " bin/sandbox api start %1$s",
        role.cluster());
  }

  // --- kernel modules ---

  private Response module(List<String> names, OfNode what) {
    String name = String.join(" ", names);
    if (!isNode(name)) {
      return unknown(name, "node");
    }
    if (!(drbd instanceof DrbdWorld)) {
      return Response.refused("the DRBD module cannot be unloaded or loaded in the lab");
    }
    return drbd.isPowered(name)
        ? what.apply(name)
        : Response.refused("%s is off. Power it on first: bin/sandbox power on %1$s", name);
  }

  private Response unload(String node) {
    if (!hardware.model().hasModule(node)) {
      return Response.done("the DRBD module is not loaded on %s; nothing was changed", node);
    }
    List<String> open = drbd.openOn(node);
    if (!open.isEmpty()) {
      return Response.refused(
          "rmmod: ERROR: Module drbd is in use: VMs on %s use %s. Stop them first",
          node, String.join(", ", open));
    }
    hardware.model().unloadModule(node);
    return Response.done(
        "the DRBD module is unloaded on %s, and its replicas are down. To load it again:"
            + " bin/sandbox module load %1$s",
        node);
  }

  private Response load(String node) {
    if (hardware.model().hasModule(node)) {
      return Response.done("the DRBD module is already loaded on %s; nothing was changed", node);
    }
    hardware.model().loadModule(node);
    return Response.done("the DRBD module is loaded on %s, and its replicas are up", node);
  }

  // --- the DRBD Operator ---

  private Response operator(List<String> names, boolean stop) {
    if (!names.isEmpty()) {
      return Response.refused("stop and start apply to both clusters; do not specify one");
    }
    return hardware
        .operator()
        .map(operator -> {
          operator.silent(stop);
          return Response.done(
              "the DRBD Operator %s",
              stop
                  ? "is stopped. To start it again:" + " bin/sandbox operator start"
                  : "is running");
        })
        .orElseGet(FaultInjector::noOperator);
  }

  private Response space(List<String> names, boolean full) {
    String name = String.join(" ", names);
    Optional<Role> site = site(name);
    if (site.isEmpty()) {
      return Response.refused("unknown workload cluster %s", quoted(name));
    }
    String cluster = site.get().cluster();
    return hardware
        .operator()
        .map(operator -> {
          operator.noSpace(cluster, full);
          return Response.done(
              full
                  ? "the storage pool of %s is full, so new disks cannot be created."
                      + " To free it: bin/sandbox operator free %1$s"
                  : "the storage pool of %s has free space",
              cluster);
        })
        .orElseGet(FaultInjector::noOperator);
  }

  private Response writes() {
    StringBuilder text = new StringBuilder();
    drbd.writes().all().forEach((vm, count) -> text.append(vm + " " + count + "\n"));
    List<String> lost = drbd.writes().lost();
    text.append(lost.isEmpty() ? "no writes were lost" : "LOST: " + String.join("; ", lost));
    return Response.done("%s", text);
  }

  private static Response noOperator() {
    return Response.refused(
        "the DRBD Operator is not installed. Restart the quickstart with: ./quickstart --storage drbd-operator");
  }

  // --- names ---

  private static Optional<Role> site(String name) {
    return SITES.stream().filter(role -> isCalled(role, name)).findFirst();
  }

  private static Role siteOf(String node) {
    return SITES.stream().filter(site -> site.nodes().contains(node)).findFirst().orElseThrow();
  }

  private static boolean isCalled(Role role, String name) {
    return role.cluster().equals(name) || role.word().equals(name);
  }

  private static boolean isNode(String name) {
    return SITES.stream().anyMatch(site -> site.nodes().contains(name));
  }

  private static List<String> sites() {
    return SITES.stream().map(Role::cluster).toList();
  }

  private static Response isOff(Role role) {
    return Response.refused(
        "%s is off. Power it on first: bin/sandbox power on %1$s", role.cluster());
  }

  private static Response notOurs(Role role) {
    return Response.refused(
        "the API server of %s is external (--clusters), so only nodes, links and kernel modules can be"
            + " controlled",
        role.cluster());
  }

  private static Response unknown(String name, String what) {
    String nodes =
        SITES.stream().flatMap(site -> site.nodes().stream()).collect(Collectors.joining(", "));
    String sites =
        what.startsWith("site")
            ? SITES.stream().map(FaultInjector::describe).collect(Collectors.joining(", ")) + ", "
            : "";
    return Response.refused("unknown %s %s. Valid names: %s", what, quoted(name), sites + nodes);
  }

  private static String describe(Role role) {
    return "%s (%s)".formatted(role.cluster(), role.word());
  }

  private static String quoted(String name) {
    return "\"" + name + "\"";
  }
}
