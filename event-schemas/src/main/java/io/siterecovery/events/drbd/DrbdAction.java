package io.siterecovery.events.drbd;

/** The closed list of changes that a node agent makes to DRBD on request. */
public enum DrbdAction implements DrbdWord {
  /** Forces a Secondary without quorum to Primary, then demotes it again. */
  REGAIN_QUORUM("RegainQuorum"),
  /** Demotes a Primary whose I/O is suspended for lack of quorum, so that its VM can stop. */
  RELEASE_FROZEN_SOURCE("ReleaseFrozenSource"),
  /** Demotes a Primary that no process has open. */
  DEMOTE("Demote"),
  /** Drops and restores the connection between two Secondaries. */
  RECONNECT("Reconnect"),
  /** Connects a link that is StandAlone, and keeps the local data. */
  CONNECT("Connect"),
  /** Resolves a split brain by replacing the local changes with the peer's data. */
  DISCARD_DIVERGED_DATA("DiscardDivergedData"),
  /** Compares the disk with a peer's, and marks the blocks that differ. */
  VERIFY("Verify"),
  /** Copies the blocks that are marked out of sync to a Secondary. */
  RESYNC("Resync"),
  /** Marks a Secondary's disk as Outdated, so that no VM starts from it until it has resynced. */
  OUTDATE("Outdate");

  private final String word;

  DrbdAction(String word) {
    this.word = word;
  }

  @Override
  public String word() {
    return word;
  }
}
