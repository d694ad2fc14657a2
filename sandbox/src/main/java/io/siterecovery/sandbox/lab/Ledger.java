package io.siterecovery.sandbox.lab;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The blocks that were acknowledged on one disk, wherever it was open. This is the lab's oracle: it
 * is kept outside the guests, so no fault can change it.
 *
 * <p>Block {@code n} goes to slot {@code n % SLOTS}. Numbers are never reused, so two writers in a
 * split brain each miss the other's blocks.
 */
final class Ledger {

  static final int BLOCK_BYTES = 4096;
  static final int SLOTS = 1024;

  /** Tells this disk's blocks from those of another one. */
  private final String mark = UUID.randomUUID().toString().substring(0, 8) + ":";

  private final Map<Integer, Long> expected = new HashMap<>();
  private final Map<String, Long> acknowledged = new HashMap<>();
  private long issued;
  private long lost;

  record Block(long number, int slot, String text) {}

  synchronized Block next() {
    long number = issued++;
    return new Block(number, slotOf(number), mark + number);
  }

  synchronized void acknowledge(Block block, String node) {
    expected.merge(block.slot(), block.number(), Math::max);
    acknowledged.merge(node, 1L, Long::sum);
  }

  /** The newest acknowledged block of each slot. Take it before reading the disk. */
  synchronized Map<Integer, Long> expected() {
    return Map.copyOf(expected);
  }

  /**
   * Counts each block that the disk lacks, once. A newer block in its slot is no loss: it is a
   * later write, acknowledged or not.
   *
   * @param disk the lines read from it, in order, with the padding of one block before the next
   */
  synchronized void audit(Map<Integer, Long> wanted, List<String> disk) {
    Map<Integer, Long> found = new HashMap<>();
    long offset = 0;
    for (String line : disk) {
      int start = line.lastIndexOf(mark);
      String digits = start < 0 ? "" : line.substring(start + mark.length());
      if (digits.matches("\\d{1,18}")) {
        long number = Long.parseLong(digits);
        if (offset + start == (long) slotOf(number) * BLOCK_BYTES) {
          found.put(slotOf(number), number);
        }
      }
      offset += line.length() + 1;
    }
    wanted.forEach((slot, number) -> {
      if (found.getOrDefault(slot, -1L) < number && expected.remove(slot, number)) {
        lost++;
      }
    });
  }

  synchronized long acknowledgedBlocks() {
    return acknowledged.values().stream().mapToLong(Long::longValue).sum();
  }

  synchronized long acknowledgedBlocks(String node) {
    return acknowledged.getOrDefault(node, 0L);
  }

  synchronized long lostBlocks() {
    return lost;
  }

  private static int slotOf(long number) {
    return (int) (number % SLOTS);
  }
}
