package io.siterecovery.sandbox.players;

import java.util.List;

/**
 * A DRBD resource as LINSTOR defines it.
 *
 * @param volumeBytes size of each volume, from number 0 on
 * @param diskful nodes with data, all in sync at first
 * @param diskless tie-breakers
 * @param clients nodes without data that run the VM
 */
public record ResourceDefinition(
    String name,
    List<Long> volumeBytes,
    List<String> diskful,
    List<String> diskless,
    List<Client> clients,
    Options options) {

  public ResourceDefinition {
    volumeBytes = List.copyOf(volumeBytes);
    diskful = List.copyOf(diskful);
    diskless = List.copyOf(diskless);
    clients = List.copyOf(clients);
  }

  public ResourceDefinition(
      String name,
      List<Long> volumeBytes,
      List<String> diskful,
      List<String> diskless,
      Options options) {
    this(name, volumeBytes, diskful, diskless, List.of(), options);
  }

  /**
   * @param tieBreaker false for {@code tiebreaker no}
   */
  public record Client(String node, boolean tieBreaker) {}

  public enum Protocol {
    A,
    C
  }

  public enum Quorum {
    OFF,
    MAJORITY
  }

  /**
   * The treatment of writes while there is no quorum. {@code SUSPEND_IO} comes with the other
   * options that Piraeus sets: {@code on-suspended-primary-outdated force-secondary} and {@code
   * rr-conflict retry-connect}.
   */
  public enum OnNoQuorum {
    IO_ERROR,
    SUSPEND_IO
  }

  public record Options(Protocol protocol, Quorum quorum, OnNoQuorum onNoQuorum) {

    public Options(Protocol protocol, Quorum quorum) {
      this(protocol, quorum, OnNoQuorum.IO_ERROR);
    }
  }
}
