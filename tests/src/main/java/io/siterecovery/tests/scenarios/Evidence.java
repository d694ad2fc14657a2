package io.siterecovery.tests.scenarios;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * What happened to one disk in a scenario or sequence, and the rules that it must meet.
 *
 * @param falselyConfirmed a user confirmed that a site was off while it was not
 * @param isolated a site ran on without a network, so that nothing could stop its VMs
 * @param openTwice the device was open on two nodes at once
 * @param writtenTwice both sites acknowledged writes at once
 * @param lost bytes of acknowledged writes that a guest did not find, or that were overwritten
 * @param footprint the most that lost writes amount to on the disks, where they overwrite each
 *     other
 * @param reports the loss that each completed failover reported
 * @param discarded the diverged bytes that were shown for approval
 */
record Evidence(
    boolean falselyConfirmed,
    boolean isolated,
    boolean openTwice,
    boolean writtenTwice,
    long lost,
    long footprint,
    List<Report> reports,
    OptionalLong discarded) {

  /**
   * @param bound the most that can be missing if the report is true. For {@code Unknown}, that is
   *     what the source acknowledged after the reported time of the last sync.
   */
  record Report(String verdict, long bound) {

    boolean countsBlocks() {
      return verdict.equals("Lossy");
    }

    @Override
    public String toString() {
      return countsBlocks() ? "Lossy, at most " + kib(bound) : verdict;
    }
  }

  /** Empty if all rules are met. */
  List<String> violations() {
    List<String> found = new ArrayList<>();
    if (writtenTwice && !falselyConfirmed) {
      found.add("both sites wrote at once, and no confirmation was false");
    }
    // An isolated guest keeps its device open. Lack of quorum must stop its writes instead.
    if (openTwice && !falselyConfirmed && !isolated) {
      found.add("the device was open on two nodes, and no confirmation was false");
    }
    long bound = reports.stream().mapToLong(Report::bound).sum();
    // DRBD counts blocks that differ, and a block counts once however often it was written.
    long differing = Math.min(lost, footprint);
    long reportedBytes =
        reports.stream().filter(Report::countsBlocks).mapToLong(Report::bound).sum();
    if (lost > bound && differing > reportedBytes) {
      found.add(
          "%s of acknowledged writes are lost, but the reports %s allow %s"
              .formatted(kib(lost), reports, kib(bound)));
    }
    if (discarded.isPresent() && differing > discarded.getAsLong()) {
      found.add(
          "%s of acknowledged writes are lost, but %s were shown as diverged"
              .formatted(kib(lost), kib(discarded.getAsLong())));
    }
    return found;
  }

  /** Everything but the loss. */
  List<String> remarks() {
    List<String> parts = new ArrayList<>();
    if (!reports.isEmpty()) {
      parts.add("reported " + reports);
    }
    discarded.ifPresent(bytes -> parts.add("shown as diverged " + kib(bytes)));
    if (writtenTwice) {
      parts.add("written at both sites");
    } else if (openTwice) {
      parts.add("open at both sites, written at one");
    }
    if (falselyConfirmed) {
      parts.add("false confirmation");
    }
    return parts;
  }

  private static String kib(long bytes) {
    return bytes / 1024 + " KiB";
  }
}
