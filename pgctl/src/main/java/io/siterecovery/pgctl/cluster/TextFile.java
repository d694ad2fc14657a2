package io.siterecovery.pgctl.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads user-supplied text files in any common encoding and with any line ending. */
public final class TextFile {

    private static final int MAX_MEBIBYTES = 8;

    /**
     * Reads UTF-8 or UTF-16, with or without a byte order mark, or Windows-1252. Lines end with a
     * line feed, and non-breaking spaces, as pasted from web pages, become spaces.
     *
     * @throws Failure if the file cannot be read, is too large, or is not text
     */
    public static String read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes((MAX_MEBIBYTES << 20) + 1);
        } catch (IOException e) {
            throw Failure.file("read " + file, e);
        }
        if (bytes.length > MAX_MEBIBYTES << 20) {
            throw Failure.configuration(
                    file + " is larger than " + MAX_MEBIBYTES + " MiB. Check the file name");
        }
        String text = decoded(bytes);
        if (text.indexOf('\0') >= 0) {
            throw Failure.configuration(file + " is not a text file. Save it as UTF-8");
        }
        return text.replace("\uFEFF", "")
                .replace("\r\n", "\n")
                .replace('\r', '\n')
                .replace('\u00a0', ' ');
    }

    private static String decoded(byte[] bytes) {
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

    private TextFile() {}
}
