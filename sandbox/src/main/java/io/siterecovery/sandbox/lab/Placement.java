package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.ResourceDefinition.Client;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A resource on its nodes, with the commands that do there what LINSTOR's satellite does.
 *
 * @param firstMinor of volume 0
 */
record Placement(
    ResourceDefinition definition, int firstMinor, int port, Function<String, Node> lookup) {

  /**
   * A cut is noticed within 7 s. DRBD's default gives a ping 0.5 s, which an emulated guest on a
   * busy machine misses.
   */
  private static final String TIMEOUTS =
      "--ping-int=3 --ping-timeout=40 --timeout=90 --connect-int=3";

  private static final int MAX_PEERS = 7;

  /** In the order of their node IDs. */
  List<String> nodes() {
    return Stream.of(
            definition.diskful(),
            definition.diskless(),
            definition.clients().stream().map(Client::node).toList())
        .flatMap(List::stream)
        .toList();
  }

  boolean hasDisk(String node) {
    return definition.diskful().contains(node);
  }

  /** The names of a node's volumes on its site's disk. */
  List<String> backingVolumes(String node) {
    return hasDisk(node)
        ? volumes().stream().map(volume -> node + "/" + definition.name() + "/" + volume).toList()
        : List.of();
  }

  /** Creates the metadata, and brings the replica up. */
  String create(String node) {
    List<String> commands = new ArrayList<>();
    if (hasDisk(node)) {
      volumes().forEach(volume -> commands.add(drbdmeta(node, volume, "create-md " + MAX_PEERS)));
    }
    commands.add(up(node));
    return String.join(" && ", commands);
  }

  /** In the order of {@code drbdadm up}. */
  String up(String node) {
    List<String> peers = nodes().stream().filter(peer -> !peer.equals(node)).toList();
    List<String> commands = new ArrayList<>();
    commands.add("drbdsetup new-resource %s %s".formatted(at(node), resourceOptions()));
    for (int volume : volumes()) {
      commands.add(
          "drbdsetup new-minor %s %d %d%s"
              .formatted(name(), firstMinor + volume, volume, hasDisk(node) ? "" : " --diskless"));
    }
    peers.forEach(peer -> commands.addAll(newPeer(node, peer)));
    for (int volume : hasDisk(node) ? volumes() : List.<Integer>of()) {
      String disk = backing(node, volume);
      commands.add(drbdmeta(node, volume, "apply-al"));
      commands.add("drbdsetup attach %d %s %s internal".formatted(firstMinor + volume, disk, disk));
    }
    peers.forEach(peer -> commands.add("drbdsetup connect " + at(peer)));
    return String.join(" && ", commands);
  }

  /** On one node with a disk: declares the blank disks equal, once all of them are connected. */
  String skipInitialSync() {
    List<String> commands = new ArrayList<>();
    for (int volume : volumes()) {
      commands.add(
          "drbdsetup new-current-uuid %d --clear-bitmap=yes".formatted(firstMinor + volume));
    }
    if (definition.diskful().size() == 1) {
      commands.add(
          "drbdsetup primary %s --force=yes && drbdsetup secondary %s".formatted(name(), name()));
    }
    return String.join(" && ", commands);
  }

  String down() {
    return "drbdsetup down " + name();
  }

  private List<String> newPeer(String node, String peer) {
    List<String> commands = new ArrayList<>();
    commands.add(
        "drbdsetup new-peer %s --_name=%s --verify-alg=crc32c --protocol=%s %s%s"
            .formatted(
                at(peer),
                peer,
                definition.options().protocol(),
                TIMEOUTS,
                suspends() ? " --rr-conflict=retry-connect" : ""));
    commands.add(
        "drbdsetup new-path %s ipv4:%s:%d ipv4:%s:%d"
            .formatted(
                at(peer), lookup.apply(node).address(), port, lookup.apply(peer).address(), port));
    boolean votes = !definition.clients().contains(new Client(peer, false));
    for (int volume : hasDisk(peer) ? List.<Integer>of() : volumes()) {
      commands.add(
          "drbdsetup peer-device-options %s %d --bitmap=no%s"
              .formatted(at(peer), volume, votes ? "" : " --peer-tiebreaker=no"));
    }
    return commands;
  }

  private String resourceOptions() {
    String quorum =
        definition.options().quorum() == Quorum.OFF
            ? "--quorum=off"
            : "--quorum=majority --on-no-quorum=" + (suspends() ? "suspend-io" : "io-error");
    return quorum + (suspends() ? " --on-suspended-primary-outdated=force-secondary" : "");
  }

  private boolean suspends() {
    return definition.options().onNoQuorum() == OnNoQuorum.SUSPEND_IO;
  }

  private String drbdmeta(String node, int volume, String command) {
    return "drbdmeta --force %d v09 %s internal %s"
        .formatted(firstMinor + volume, backing(node, volume), command);
  }

  private String backing(String node, int volume) {
    return lookup.apply(node).disk().device(backingVolumes(node).get(volume));
  }

  /** The resource and the ID of a node, as drbdsetup takes them. */
  private String at(String node) {
    return name() + " " + nodes().indexOf(node);
  }

  private String name() {
    return Shell.quote(List.of(definition.name()));
  }

  private List<Integer> volumes() {
    return IntStream.range(0, definition.volumeBytes().size()).boxed().toList();
  }
}
