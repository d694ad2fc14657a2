package io.siterecovery.events;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Tells whether two encoded records are equal. It consists of two CRCs of different polynomials,
 * because it must be fast and only detects changes; it does not protect against forged data.
 */
public final class ValueChecksum {

  /** The checksum of a record that has no value, or whose value is not known. */
  public static final long NONE = 0;

  /** Never {@link #NONE}. */
  public static long of(byte[] value) {
    long sum = sum(new CRC32(), value) << 32 | sum(new CRC32C(), value);
    return sum == NONE ? 1 : sum;
  }

  private static long sum(Checksum checksum, byte[] value) {
    checksum.update(value);
    return checksum.getValue();
  }

  private ValueChecksum() {}
}
