package io.siterecovery.common;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a user's file, which editors, shells and chat programs may have saved again. */
public final class SavedText {

  /**
   * Reads UTF-8 or UTF-16, with or without a byte order mark, or Windows-1252. Lines end with a
   * line feed, and non-breaking spaces, as pasted from web pages, become spaces.
   */
  public static String decode(byte[] bytes) {
    return characters(bytes)
        .replace("\uFEFF", "")
        .replace("\r\n", "\n")
        .replace('\r', '\n')
        .replace('\u00a0', ' ');
  }

  private static String characters(byte[] bytes) {
    int first = bytes.length < 2 ? -1 : bytes[0] & 0xff;
    int second = bytes.length < 2 ? -1 : bytes[1] & 0xff;
    if ((first == 0xff && second == 0xfe) || second == 0) {
      return new String(bytes, StandardCharsets.UTF_16LE);
    }
    if ((first == 0xfe && second == 0xff) || first == 0) {
      return new String(bytes, StandardCharsets.UTF_16BE);
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return new String(bytes, Charset.forName("windows-1252"));
    }
  }

  private SavedText() {}
}
