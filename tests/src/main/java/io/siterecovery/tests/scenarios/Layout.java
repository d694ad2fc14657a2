package io.siterecovery.tests.scenarios;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A replica layout, and what it must survive. Each has one group with one VM.
 *
 * @param label in the sandbox, as in the quickstart's {@code --layout}
 * @param recovery after a loss of the primary site
 */
record Layout(String label, Recovery recovery, Set<Trait> traits) {

  /** What it takes to recover a group. */
  enum Recovery {
    UNATTENDED,
    CONFIRMATION,
    FORCED_PROMOTION
  }

  enum Trait {
    /** DRBD needs a majority, so the recovery depends on the VM's node. */
    QUORUM,
    /** A VM at the primary site stops writing when the DR site or the link is lost. */
    FREEZES,
    /** Writes are acknowledged before the other site has them. */
    ASYNCHRONOUS,
    /** The VM can start on another node of the primary site. */
    MOVABLE,
    LIVE_MIGRATABLE
  }

  static final List<Layout> OF_SANDBOX =
      List.of(
          new Layout("no-quorum", Recovery.CONFIRMATION, Set.of()),
          withQuorum("tiebreaker-dr+suspend-io", Recovery.UNATTENDED, Trait.FREEZES),
          withQuorum("two-at-dr", Recovery.UNATTENDED, Trait.FREEZES),
          withQuorum("tiebreaker-primary+suspend-io", Recovery.FORCED_PROMOTION),
          withQuorum("tiebreaker-third", Recovery.UNATTENDED),
          withQuorum("diskless-vm", Recovery.FORCED_PROMOTION),
          withQuorum("diskless-vm-no-vote+suspend-io", Recovery.CONFIRMATION),
          withQuorum("tiebreaker-unreachable", Recovery.FORCED_PROMOTION, Trait.FREEZES),
          withQuorum(
              "tiebreaker-dr+protocol-a", Recovery.UNATTENDED, Trait.FREEZES, Trait.ASYNCHRONOUS));

  private static Layout withQuorum(String label, Recovery recovery, Trait... more) {
    return new Layout(label, recovery, Set.copyOf(EnumSet.of(Trait.QUORUM, more)));
  }

  /** The name of the group and of its VM. */
  String group() {
    return label.replace('+', '-');
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  boolean freezes() {
    return has(Trait.FREEZES);
  }
}
