package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.lab.Ledger.Block;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LedgerTest {

  private final Ledger ledger = new Ledger();
  private final byte[] disk = blank();

  @Test
  void a_disk_with_every_acknowledged_block_has_lost_nothing_however_often_the_slots_wrap() {
    write(disk, "a", 2 * Ledger.SLOTS + 5);
    audit(disk);
    assertThat(ledger.lostBlocks()).isZero();
    assertThat(ledger.acknowledgedBlocks()).isEqualTo(2 * Ledger.SLOTS + 5);
  }

  @Test
  void a_stale_replica_lacks_exactly_the_later_blocks_and_they_count_once() {
    write(disk, "a", Ledger.SLOTS + 5);
    byte[] stale = disk.clone();
    write(disk, "a", 7);
    audit(stale);
    audit(stale);
    assertThat(ledger.lostBlocks()).isEqualTo(7);
  }

  @Test
  void the_winner_of_a_split_brain_lacks_what_the_loser_wrote_meanwhile() {
    write(disk, "a", 3);
    byte[] winner = disk.clone();
    for (int round = 0; round < 4; round++) {
      write(disk, "a", 1);
      write(winner, "b", 2);
    }
    audit(winner);
    assertThat(ledger.lostBlocks()).isEqualTo(4);
    assertThat(ledger.acknowledgedBlocks("b")).isEqualTo(8);
  }

  @Test
  void a_block_that_was_not_acknowledged_may_be_there_or_not() {
    write(disk, "a", Ledger.SLOTS);
    store(disk, ledger.next());
    ledger.next();
    audit(disk);
    assertThat(ledger.lostBlocks()).isZero();
  }

  @Test
  void a_block_that_is_acknowledged_while_the_disk_is_read_is_not_missed() {
    write(disk, "a", 3);
    Map<Integer, Long> before = ledger.expected();
    byte[] read = disk.clone();
    write(disk, "a", 1);
    ledger.audit(before, new String(read, US_ASCII).lines().toList());
    assertThat(ledger.lostBlocks()).isZero();
  }

  @Test
  void blocks_of_another_disk_or_at_another_offset_do_not_count() {
    write(disk, "a", 2);
    byte[] wrong = blank();
    store(wrong, new Ledger().next());
    System.arraycopy(disk, Ledger.BLOCK_BYTES, wrong, Ledger.BLOCK_BYTES + 512, 512);
    audit(wrong);
    assertThat(ledger.lostBlocks()).isEqualTo(2);
  }

  private void write(byte[] to, String node, int blocks) {
    for (int i = 0; i < blocks; i++) {
      Block block = ledger.next();
      store(to, block);
      ledger.acknowledge(block, node);
    }
  }

  private static void store(byte[] to, Block block) {
    byte[] padded = Arrays.copyOf((block.text() + "\n").getBytes(US_ASCII), Ledger.BLOCK_BYTES);
    System.arraycopy(padded, 0, to, block.slot() * Ledger.BLOCK_BYTES, padded.length);
  }

  private void audit(byte[] read) {
    ledger.audit(ledger.expected(), new String(read, US_ASCII).lines().toList());
  }

  private static byte[] blank() {
    return new byte[Ledger.SLOTS * Ledger.BLOCK_BYTES];
  }
}
