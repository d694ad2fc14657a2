package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How DRBD replicates a VM's disk. */
public record DiskLayout(Replicas replicas, Protocol protocol, OnNoQuorum onNoQuorum) {

  /** With protocol C and {@code on-no-quorum io-error}. */
  public static DiskLayout of(Replicas replicas) {
    return new DiskLayout(replicas, Protocol.C, OnNoQuorum.IO_ERROR);
  }

  public DiskLayout withProtocolA() {
    return new DiskLayout(replicas, Protocol.A, onNoQuorum);
  }

  public DiskLayout withSuspendIo() {
    return new DiskLayout(replicas, protocol, OnNoQuorum.SUSPEND_IO);
  }

  /**
   * @param text as in {@code tiebreaker-dr+protocol-a+suspend-io}
   * @throws IllegalArgumentException with the valid values
   */
  public static DiskLayout parse(String text) {
    List<String> parts = List.of(text.split("\\+", -1));
    DiskLayout layout =
        Stream.of(Replicas.values())
            .filter(replicas -> replicas.label().equals(parts.getFirst()))
            .findFirst()
            .map(DiskLayout::of)
            .orElseThrow(() -> unknown(text));
    for (String option : parts.subList(1, parts.size())) {
      layout =
          switch (option) {
            case "protocol-a" -> layout.withProtocolA();
            case "suspend-io" -> layout.withSuspendIo();
            default -> throw unknown(text);
          };
    }
    return layout;
  }

  private static IllegalArgumentException unknown(String text) {
    return new IllegalArgumentException(
        "unknown layout \"%s\". Use one of %s, optionally followed by +protocol-a and +suspend-io"
            .formatted(
                text,
                Stream.of(Replicas.values())
                    .map(Replicas::label)
                    .collect(Collectors.joining(", "))));
  }

  /**
   * @param number of the disk, which selects its nodes
   */
  ResourceDefinition define(String resource, int number) {
    return replicas.define(resource, number, new Options(protocol, replicas.quorum(), onNoQuorum));
  }
}
