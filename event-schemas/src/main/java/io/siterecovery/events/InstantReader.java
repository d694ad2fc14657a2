package io.siterecovery.events;

import com.ethlo.time.ITU;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;

/**
 * Reads times in the form of RFC 3339 without the JDK's parser, which took a fifth of the time to
 * decode a record. Jackson reads all other forms, and reports faults.
 */
final class InstantReader extends StdScalarDeserializer<Instant> {

    private static final long serialVersionUID = 1L;

    InstantReader() {
        super(Instant.class);
    }

    @Override
    public Instant deserialize(JsonParser in, DeserializationContext context) throws IOException {
        if (in.hasToken(JsonToken.VALUE_STRING)) {
            try {
                return ITU.parseDateTime(in.getText()).toInstant();
            } catch (DateTimeException otherForm) {
                // Such as a year after 9999.
            }
        }
        return InstantDeserializer.INSTANT.deserialize(in, context);
    }
}
