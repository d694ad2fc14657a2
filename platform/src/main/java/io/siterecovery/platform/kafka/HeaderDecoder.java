package io.siterecovery.platform.kafka;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Turns the headers of records into text. Most headers are those of the record before, and then
 * share its strings: a deployment that starts keeps hundreds of records for a while, and their
 * headers would be as large as their data. For one thread at a time.
 */
final class HeaderDecoder {

    private static final int MOST_SHARED = 16;

    private record Decoded(String name, Bytes bytes, String text) {}

    private final @Nullable Decoded[] last = new @Nullable Decoded[MOST_SHARED];

    /** Of headers with the same name the last one counts. One without a value is left out. */
    Map<String, String> decode(Iterable<Header> headers) {
        Map<String, String> texts = HashMap.newHashMap(MOST_SHARED);
        int position = 0;
        for (Header header : headers) {
            if (header.value() != null) {
                Decoded decoded = decode(header, position++ % MOST_SHARED);
                texts.put(decoded.name(), decoded.text());
            }
        }
        return texts;
    }

    private Decoded decode(Header header, int position) {
        Decoded before = last[position];
        String name = header.key();
        if (before != null && before.name().equals(name)) {
            if (Arrays.equals(before.bytes().get(), header.value())) {
                return before;
            }
            name = before.name();
        }
        Decoded now =
                new Decoded(
                        name,
                        Bytes.wrap(header.value()),
                        new String(header.value(), StandardCharsets.UTF_8));
        last[position] = now;
        return now;
    }
}
