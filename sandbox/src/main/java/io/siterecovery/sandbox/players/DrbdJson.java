package io.siterecovery.sandbox.players;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * {@code status --json} and {@code show --json} as drbd-utils 9.34 print them, odd blanks included.
 */
final class DrbdJson {

  private DrbdJson() {}

  static String status(List<Replica> replicas) {
    return array(replicas, DrbdJson::resourceStatus);
  }

  static String show(List<Replica> replicas) {
    return array(replicas, DrbdJson::resourceConfiguration);
  }

  private static String resourceStatus(Replica r) {
    return """
    {
      "name": "%s",
      "node-id": %d,
      "role": "%s",
      "suspended": %s,
      "suspended-user": %s,
      "suspended-no-data": false,
      "suspended-fencing": false,
      "suspended-quorum": %s,
      "force-io-failures": %s,
      "write-ordering": "%s",
      "devices": [
    %s ],
      "connections": [
    %s ]
    }\
    """
        .formatted(
            r.resource.name,
            r.nodeId,
            r.primary ? "Primary" : "Secondary",
            !r.suspended().equals("no"),
            r.suspendedByUser,
            r.suspended().contains("quorum"),
            r.failsIo,
            r.diskful ? "flush" : "none",
            joined(r.devices, d -> deviceStatus(r, d)),
            joined(r.links, DrbdJson::connectionStatus));
  }

  private static String deviceStatus(Replica r, Device d) {
    return """
    {
      "volume": %d,
      "minor": %d,
      "disk-state": "%s",
      "client": %s,
      "open": %s,
      "quorum": %s,
      "size": %d,
      "read": %d,
      "written": %d,
      "al-writes": 0,
      "bm-writes": 0,
      "upper-pending": 0,
      "lower-pending": 0
    }\
    """
        .formatted(
            d.volume.number(),
            d.volume.minor(),
            r.disk,
            !r.diskful,
            d.open,
            r.quorum,
            d.volume.sizeKib(),
            d.readKib,
            d.writtenKib);
  }

  private static String connectionStatus(PeerLink l) {
    return """
        {
          "peer-node-id": %d,
          "name": "%s",
          "connection-state": "%s",\s
          "congested": false,
          "peer-role": "%s",
          "tls": false,
          "ap-in-flight": %d,
          "rs-in-flight": 0,
          "paths": [
            {
              "this_host": {
                "address": "%s",
                "port": %s,
                "family": "ipv4"
              },
              "remote_host": {
                "address": "%s",
                "port": %s,
                "family": "ipv4"
              },
              "established": %s
            } ],
          "peer_devices": [
    %s ]
        }\
    """
        .formatted(
            l.peer.nodeId,
            l.peer.node,
            l.connection,
            l.peerRole,
            l.inFlightSectors(),
            host(l.local),
            port(l.local),
            host(l.remote),
            port(l.remote),
            l.path,
            joined(l.devices, d -> peerDeviceStatus(l, d)));
  }

  private static String peerDeviceStatus(PeerLink l, PeerDevice d) {
    return """
    {
      "volume": %d,
      "replication-state": "%s",
      "peer-disk-state": "%s",
      "peer-client": %s,
      "resync-suspended": "no",
      "received": %d,
      "sent": %d,
      "out-of-sync": %d,
      "pending": 0,
      "unacked": 0,
      "has-sync-details": false,
      "has-online-verify-details": false,
      "percent-in-sync": %s
    }\
    """
        .formatted(
            d.volume.number(),
            l.replication,
            l.peerDisk,
            !l.peer.diskful,
            d.receivedKib,
            d.sentKib,
            d.reportedOutOfSyncKib(),
            String.format(Locale.ROOT, "%.2f", d.percentInSync()));
  }

  private static String resourceConfiguration(Replica r) {
    ResourceDefinition.Options options = r.resource.options;
    boolean majority = options.quorum() == ResourceDefinition.Quorum.MAJORITY;
    boolean fails = majority && options.onNoQuorum() == ResourceDefinition.OnNoQuorum.IO_ERROR;
    return """
    {
        "resource": "%s",
        "options": {
            "cpu-mask": "",
            "on-no-data-accessible": "io-error",
            "auto-promote": true,
            "peer-ack-window": "4096s",
            "peer-ack-delay": 100,
            "twopc-timeout": 300,
            "auto-promote-timeout": 20,
            "quorum": "%s",
            "on-no-quorum": "%s",
            "quorum-minimum-redundancy": "off",
            "on-suspended-primary-outdated": "%s"
        },
        "_this_host": {
            "node-id": %d,
            "volumes": [
    %s
            ]
        },
        "connections": [
    %s
        ]
    }\
    """
        .formatted(
            r.resource.name,
            majority ? "majority" : "off",
            fails ? "io-error" : "suspend-io",
            suspends(r) ? "force-secondary" : "disconnect",
            r.nodeId,
            joined(r.resource.volumes, v -> volumeConfiguration(r, v)),
            joined(r.links, DrbdJson::connectionConfiguration));
  }

  private static String volumeConfiguration(Replica r, Volume v) {
    return """
    {
        "volume_nr": %d,
        "device_minor": %d,
        "backing-disk": "%s",
        "meta-disk": "internal"
    }\
    """
        .formatted(v.number(), v.minor(), r.backingDevice(v));
  }

  private static String connectionConfiguration(PeerLink l) {
    return """
    {
        "_peer_node_id": %d,
        "path": {
            "_this_host": "ipv4 %s",
            "_remote_host": "ipv4 %s"
        },
        "net": {
            "protocol": "%s",
            "allow-two-primaries": %s,
            "after-sb-0pri": "disconnect",
            "after-sb-1pri": "disconnect",
            "after-sb-2pri": "disconnect",
            "rr-conflict": "%s",
            "_name": "%s"
        }%s
    }\
    """
        .formatted(
            l.peer.nodeId,
            l.local,
            l.remote,
            l.protocol,
            l.owner.resource.twoPrimaries,
            suspends(l.owner) ? "retry-connect" : "disconnect",
            l.peer.node,
            l.peer.votes
                ? ""
                : ",\n\"volumes\": [%s]".formatted(joined(l.devices, DrbdJson::withoutVote)));
  }

  /** drbdadm turns a node's {@code tiebreaker no} into this option on its peers. */
  private static String withoutVote(PeerDevice d) {
    return "{\"volume_nr\": %d, \"disk\": {\"peer-tiebreaker\": false}}"
        .formatted(d.volume.number());
  }

  private static boolean suspends(Replica r) {
    return r.resource.options.onNoQuorum() == ResourceDefinition.OnNoQuorum.SUSPEND_IO;
  }

  private static String array(List<Replica> replicas, Function<Replica, String> json) {
    String body = joined(replicas, json);
    return "[\n" + (body.isEmpty() ? "" : body + "\n") + "]\n";
  }

  private static <T> String joined(List<T> parts, Function<T, String> json) {
    return parts.stream().map(json).collect(Collectors.joining(",\n"));
  }

  private static String host(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  private static String port(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }
}
