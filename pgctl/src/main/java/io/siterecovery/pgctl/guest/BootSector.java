package io.siterecovery.pgctl.guest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The test guest's program, read from the listing {@code guest.s}. It runs on x86 with a BIOS. */
final class BootSector {

  /** The size of the disk that the guest uses: its ring ends here. */
  static final int DISK_MIB = 5;

  private static final int BYTES = 512;
  private static final Pattern CODE = Pattern.compile("(?m)^/\\* (\\p{XDigit}+) *\\*/");

  static byte[] bytes() {
    String code =
        CODE.matcher(listing()).results().map(line -> line.group(1)).collect(Collectors.joining());
    byte[] sector = Arrays.copyOf(HexFormat.of().parseHex(code), BYTES);
    sector[BYTES - 2] = 0x55;
    sector[BYTES - 1] = (byte) 0xaa;
    return sector;
  }

  static String listing() {
    try (InputStream file =
        Objects.requireNonNull(BootSector.class.getResourceAsStream("guest.s"))) {
      return new String(file.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BootSector() {}
}
