package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What stands for a VM on one disk: a process in a guest that holds the device open, checks that it
 * has all acknowledged blocks, and then writes more. After an I/O error it keeps trying.
 */
final class Writer {

  private static final Logger log = LoggerFactory.getLogger(Writer.class);

  /** A block costs an emulated guest far more than a real one. */
  private static final Duration BLOCKS_APART = Duration.ofMillis(500);

  /** A write that takes longer is waiting for DRBD. */
  private static final Duration STALLED = Duration.ofSeconds(3);

  private final String node;
  private final String device;
  private final Shell shell;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable Ledger ledger;
  private volatile boolean failing;

  Writer(String node, String device, Shell shell) {
    this.node = node;
    this.device = device;
    this.shell = shell;
  }

  /** Empty when the device is open now, else the kernel's refusal. */
  Optional<String> open() throws IOException {
    // The redirection would create a file where there is no device.
    Output opened = shell.run("[ -b %s ] && command exec 5<>%s".formatted(device, device));
    if (opened.exitCode() == 0) {
      return Optional.empty();
    }
    shell.close();
    String error = opened.stderr().isEmpty() ? ": No such device" : opened.stderr().getLast();
    return Optional.of(
        "open(%s)%s".formatted(device, error.substring(Math.max(0, error.lastIndexOf(": ")))));
  }

  /** Begins to write, unless it has begun. Returns the ledger that it writes to. */
  synchronized Ledger write(Ledger wanted) {
    Ledger current = ledger;
    if (current != null) {
      return current;
    }
    ledger = wanted;
    Thread.ofVirtual().name("lab-writer").start(() -> keepWriting(wanted));
    return wanted;
  }

  private void keepWriting(Ledger to) {
    boolean audited = false;
    try {
      do {
        turn.lock();
        try {
          audited = audited || compare(to);
          failing = !(audited && writeBlock(to));
        } finally {
          turn.unlock();
        }
      } while (!ended.await(BLOCKS_APART.toMillis(), TimeUnit.MILLISECONDS));
    } catch (IOException | InterruptedException e) {
      failing = true;
      log.atDebug().setCause(e).log("writer ended");
    }
  }

  private boolean writeBlock(Ledger to) throws IOException {
    Ledger.Block block = to.next();
    boolean written =
        shell.run("write_block %s %d %s".formatted(device, block.slot(), block.text())).exitCode()
            == 0;
    if (written) {
      to.acknowledge(block, node);
    }
    return written;
  }

  /** Whether the disk could be read. */
  private boolean compare(Ledger with) throws IOException {
    Map<Integer, Long> expected = with.expected();
    if (expected.isEmpty()) {
      return true;
    }
    int chunk = 16 * Ledger.BLOCK_BYTES;
    int chunks = Math.ceilDiv((Collections.max(expected.keySet()) + 1) * Ledger.BLOCK_BYTES, chunk);
    Output read =
        shell.run(
            "dd if=%s bs=%d count=%d iflag=direct status=none".formatted(device, chunk, chunks));
    if (read.exitCode() == 0) {
      with.audit(expected, read.stdout());
    }
    return read.exitCode() == 0;
  }

  boolean writesTo(Ledger one) {
    return one.equals(ledger);
  }

  /** Whether its last write was acknowledged, and none is stalled. */
  boolean canWrite() {
    if (!awaitTurn()) {
      return false;
    }
    turn.unlock();
    return !failing;
  }

  /** Compares the disk with the ledger now, unless I/O fails or is stalled. */
  void audit() {
    Ledger with = ledger;
    if (with != null && awaitTurn()) {
      try {
        compare(with);
      } catch (IOException e) {
        log.atDebug().setCause(e).log("writer ended");
      } finally {
        turn.unlock();
      }
    }
  }

  private boolean awaitTurn() {
    try {
      return turn.tryLock(STALLED.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns when the device is closed. Like a VM, it cannot end while DRBD suspends its I/O. */
  void close() {
    ended.countDown();
    turn.lock();
    try (shell) {
      shell.run("exec 5>&-");
    } catch (IOException e) {
      log.atDebug().setCause(e).log("writer ended");
    } finally {
      turn.unlock();
    }
  }

  /** Its node has lost power. */
  void abandon() {
    ended.countDown();
    shell.close();
  }
}
