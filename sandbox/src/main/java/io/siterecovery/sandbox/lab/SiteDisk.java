package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The storage of a site: a sparse file that all its guests have as a disk, with one partition for
 * each volume. The partitions exist from the start, so a volume needs no hot-plugging.
 */
final class SiteDisk {

  static final int VOLUME_BYTES = 8 << 20;
  static final int MAX_VOLUMES = 128;

  private static final int SECTOR = 512;
  private static final int ENTRY = 128;

  /** The room for the partition table, before the first volume and after the last. */
  private static final long MARGIN = 1 << 20;

  private final Path file;
  private final Map<String, Integer> volumes = new HashMap<>();

  SiteDisk(Path file) {
    this.file = file;
    try (var disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.setLength(0);
      disk.setLength(offset(MAX_VOLUMES) + MARGIN);
      disk.write(partitionTable(disk.length() / SECTOR));
    } catch (IOException e) {
      throw new LabFailure("cannot create %s: %s".formatted(file, e), e);
    }
  }

  Path file() {
    return file;
  }

  /** The device of a volume in the guests. A new volume is blank. */
  synchronized String device(String volume) {
    return "/dev/vda" + (volumes.computeIfAbsent(volume, _ -> free()) + 1);
  }

  synchronized void release(String volume) {
    Integer number = volumes.remove(volume);
    if (number != null) {
      try (var disk = new RandomAccessFile(file.toFile(), "rw")) {
        disk.seek(offset(number));
        disk.write(new byte[VOLUME_BYTES]);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private int free() {
    return IntStream.range(0, MAX_VOLUMES)
        .filter(number -> !volumes.containsValue(number))
        .findFirst()
        .orElseThrow(() ->
            new LabFailure(
                "a site in the lab has at most %d volumes. Use fewer VMs".formatted(MAX_VOLUMES)));
  }

  private static long offset(int number) {
    return MARGIN + (long) number * VOLUME_BYTES;
  }

  /** A protective MBR and a primary GPT, which is all that Linux needs. */
  private static byte[] partitionTable(long sectors) {
    int entries = 2 * SECTOR;
    var table = ByteBuffer.allocate(entries + MAX_VOLUMES * ENTRY).order(ByteOrder.LITTLE_ENDIAN);
    table.put(450, (byte) 0xee).putInt(454, 1).putInt(458, (int) sectors - 1);
    table.putShort(510, (short) 0xaa55);
    for (int number = 0; number < MAX_VOLUMES; number++) {
      // type, identity, first and last sector
      table
          .position(entries + number * ENTRY)
          .putLong(1)
          .putLong(0)
          .putLong(number + 1L)
          .putLong(0)
          .putLong(offset(number) / SECTOR)
          .putLong(offset(number + 1) / SECTOR - 1);
    }
    int headerBytes = 92;
    table.position(SECTOR).put("EFI PART".getBytes(US_ASCII)).putInt(0x10000).putInt(headerBytes);
    // checksum, this header, its backup, first and last usable sector, identity, the entries
    table.putLong(0).putLong(1).putLong(sectors - 1);
    table.putLong(offset(0) / SECTOR).putLong(offset(MAX_VOLUMES) / SECTOR - 1);
    table.putLong(1).putLong(0).putLong(entries / SECTOR).putInt(MAX_VOLUMES).putInt(ENTRY);
    table.putInt(checksum(table, entries, MAX_VOLUMES * ENTRY));
    return table.putInt(SECTOR + 16, checksum(table, SECTOR, headerBytes)).array();
  }

  private static int checksum(ByteBuffer table, int from, int length) {
    var crc = new CRC32();
    crc.update(table.slice(from, length));
    return (int) crc.getValue();
  }
}
