package io.siterecovery.platform.compact;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * A compressed serialization of immutable values, for this process only. A repeated value is
 * written once and becomes one object when it is read. Reading is several times as fast as from
 * JSON.
 */
final class CompactSnapshot {

    private static final int BUFFER = 1 << 13;
    private static final int USUAL_VALUES = 2_000;
    private static final int UID_LENGTH = 36;
    private static final int UID_BYTES = 16;

    private enum Kind {
        REPEATED,
        OTHER,
        INT,
        LONG,
        LIST,
        MAP,
        JSON_LIST,
        JSON_MAP,
        TEXT,
        UID,
        JSON_TEXT,
        TIME,
        RECORD
    }

    private static final Kind[] KINDS = Kind.values();

    private final byte[] bytes;

    /** Values that are referenced instead of serialized: classes, enum constants and null. */
    private final @Nullable Object[] references;

    /** Number of bytes before the compression. */
    private final int length;

    private CompactSnapshot(byte[] bytes, @Nullable Object[] references, int length) {
        this.bytes = bytes;
        this.references = references;
        this.length = length;
    }

    static CompactSnapshot of(Object value) {
        Writer writer = new Writer();
        writer.write(value);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        int length;
        try {
            try (OutputStream out = new DeflaterOutputStream(bytes, deflater, BUFFER)) {
                writer.writeTo(out);
            }
            length = Math.toIntExact(deflater.getBytesRead());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return new CompactSnapshot(
                bytes.toByteArray(), writer.references.keySet().toArray(), length);
    }

    Object value() {
        byte[] values = new byte[length];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(bytes);
            int read = inflater.inflate(values);
            if (read != length) {
                throw new IllegalStateException(read + " of " + length + " bytes");
            }
        } catch (DataFormatException e) {
            throw new IllegalStateException(e);
        } finally {
            inflater.end();
        }
        return new Reader(values, references).read();
    }

    /** Accessors and constructor of a record class. */
    private record Shape(List<Method> parts, Constructor<?> whole) {

        private static final ClassValue<Shape> OF =
                new ClassValue<>() {
                    @Override
                    protected Shape computeValue(Class<?> type) {
                        RecordComponent[] parts = type.getRecordComponents();
                        Class<?>[] types =
                                Stream.of(parts)
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new);
                        try {
                            Constructor<?> whole = type.getDeclaredConstructor(types);
                            List<Method> each =
                                    Stream.of(parts).map(RecordComponent::getAccessor).toList();
                            whole.setAccessible(true);
                            each.forEach(part -> part.setAccessible(true));
                            return new Shape(each, whole);
                        } catch (NoSuchMethodException e) {
                            throw new IllegalStateException(e);
                        }
                    }
                };
    }

    /** A byte array that grows. */
    private static final class Bytes {
        private byte[] bytes = new byte[1 << 14];
        private int size;

        void add(byte[] more) {
            ensureCapacity(more.length);
            System.arraycopy(more, 0, bytes, size, more.length);
            size += more.length;
        }

        void add(long first, long second) {
            add(ByteBuffer.allocate(UID_BYTES).putLong(first).putLong(second).array());
        }

        /** Writes seven bits per byte, the lowest first, because most numbers are small. */
        void add(long number) {
            ensureCapacity(10);
            long left = number;
            while ((left & ~0x7FL) != 0) {
                bytes[size++] = (byte) (left | 0x80);
                left >>>= 7;
            }
            bytes[size++] = (byte) left;
        }

        private void ensureCapacity(int more) {
            if (bytes.length - size < more) {
                bytes = Arrays.copyOf(bytes, 2 * bytes.length + more);
            }
        }
    }

    private static final class Writer {
        private final Bytes out = new Bytes();

        /** Texts are written separately, because similar data compresses better. */
        private final Bytes texts = new Bytes();

        private final Map<@Nullable Object, Integer> references = new LinkedHashMap<>();
        private final Map<Object, Integer> equal = HashMap.newHashMap(USUAL_VALUES);

        /**
         * Records are compared by identity. Equal records usually are one object, and a comparison
         * of their content would cost more than it saves.
         */
        private final IdentityHashMap<Object, Integer> same = new IdentityHashMap<>(USUAL_VALUES);

        void writeTo(OutputStream to) throws IOException {
            Bytes size = new Bytes();
            size.add(out.size);
            to.write(size.bytes, 0, size.size);
            to.write(out.bytes, 0, out.size);
            to.write(texts.bytes, 0, texts.size);
        }

        void write(@Nullable Object value) {
            switch (value) {
                case Integer number -> mark(Kind.INT, number);
                case Long number -> mark(Kind.LONG, number);
                case List<?> list -> {
                    mark(Kind.LIST, list.size());
                    list.forEach(this::write);
                }
                case Map<?, ?> map -> {
                    mark(Kind.MAP, map.size());
                    map.forEach(this::write);
                }
                case ArrayNode list -> {
                    mark(Kind.JSON_LIST, list.size());
                    list.forEach(this::write);
                }
                case ObjectNode map -> {
                    mark(Kind.JSON_MAP, map.size());
                    map.properties().forEach(each -> write(each.getKey(), each.getValue()));
                }
                case String text -> once(text, equal);
                case TextNode text -> once(text, equal);
                case Instant time -> once(time, equal);
                case Record record -> once(record, same);
                case null, default -> {
                    Integer index = references.putIfAbsent(value, references.size());
                    mark(Kind.OTHER, index == null ? references.size() - 1 : index);
                }
            }
        }

        private void write(@Nullable Object key, @Nullable Object value) {
            write(key);
            write(value);
        }

        private void once(Object value, Map<Object, Integer> indexes) {
            Integer index = indexes.get(value);
            if (index != null) {
                mark(Kind.REPEATED, index);
                return;
            }
            switch (value) {
                case String text when isUid(text) -> {
                    UUID uid = UUID.fromString(text);
                    mark(Kind.UID);
                    texts.add(uid.getMostSignificantBits(), uid.getLeastSignificantBits());
                }
                case String text -> {
                    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
                    mark(Kind.TEXT, utf8.length);
                    texts.add(utf8);
                }
                case TextNode text -> {
                    mark(Kind.JSON_TEXT);
                    write(text.textValue());
                }
                case Instant time -> {
                    mark(Kind.TIME, time.getEpochSecond());
                    out.add(time.getNano());
                }
                default -> {
                    mark(Kind.RECORD);
                    write(value.getClass());
                    for (Method part : Shape.OF.get(value.getClass()).parts()) {
                        write(part(value, part));
                    }
                }
            }
            indexes.put(value, equal.size() + same.size());
        }

        /** UIDs are written as 16 bytes: every object has one, and they do not compress. */
        private static boolean isUid(String text) {
            if (text.length() != UID_LENGTH) {
                return false;
            }
            for (int i = 0; i < UID_LENGTH; i++) {
                char c = text.charAt(i);
                boolean dash = i == 8 || i == 13 || i == 18 || i == 23;
                if (dash ? c != '-' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                    return false;
                }
            }
            return true;
        }

        private static @Nullable Object part(Object whole, Method part) {
            try {
                return part.invoke(whole);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        private void mark(Kind kind, long number) {
            mark(kind);
            out.add(number);
        }

        @SuppressWarnings("EnumOrdinal") // Only this process reads the ordinals.
        private void mark(Kind kind) {
            out.add(kind.ordinal());
        }
    }

    private static final class Reader {
        private final byte[] in;
        private int at;
        private int textsAt;
        private final @Nullable Object[] references;

        /** The shapes of the classes among the references. */
        private final @Nullable Shape[] shapes;

        private final List<Object> values = new ArrayList<>();

        Reader(byte[] in, @Nullable Object[] references) {
            this.in = in;
            this.references = references;
            this.shapes = new Shape[references.length];
            this.textsAt = count() + at;
        }

        @SuppressWarnings("NullAway") // null only where null was written
        Object read() {
            return switch (KINDS[count()]) {
                case REPEATED -> values.get(count());
                case OTHER -> references[count()];
                case INT -> count();
                case LONG -> number();
                case LIST -> Arrays.asList(readAll(count()));
                case MAP -> {
                    int size = count();
                    Map<Object, Object> map = LinkedHashMap.newLinkedHashMap(size);
                    for (int i = 0; i < size; i++) {
                        map.put(read(), read());
                    }
                    yield map;
                }
                case JSON_LIST -> {
                    ArrayNode list = JsonNodeFactory.instance.arrayNode();
                    for (Object each : readAll(count())) {
                        list.add((JsonNode) each);
                    }
                    yield list;
                }
                case JSON_MAP -> {
                    ObjectNode map = JsonNodeFactory.instance.objectNode();
                    for (int left = count(); left > 0; left--) {
                        map.set((String) read(), (JsonNode) read());
                    }
                    yield map;
                }
                case TEXT -> {
                    int length = count();
                    textsAt += length;
                    yield remember(
                            new String(in, textsAt - length, length, StandardCharsets.UTF_8));
                }
                case UID -> {
                    ByteBuffer uid = ByteBuffer.wrap(in, textsAt, UID_BYTES);
                    textsAt += UID_BYTES;
                    yield remember(new UUID(uid.getLong(), uid.getLong()).toString());
                }
                case JSON_TEXT -> remember(TextNode.valueOf((String) read()));
                case TIME -> remember(Instant.ofEpochSecond(number(), number()));
                case RECORD -> {
                    Shape shape = shape();
                    yield remember(record(shape, readAll(shape.parts().size())));
                }
            };
        }

        private Shape shape() {
            // Its class follows, which is a reference.
            count();
            int index = count();
            Shape known = shapes[index];
            if (known == null) {
                known = Shape.OF.get((Class<?>) Objects.requireNonNull(references[index]));
                shapes[index] = known;
            }
            return known;
        }

        private int count() {
            return (int) number();
        }

        private long number() {
            byte next = in[at++];
            if (next >= 0) {
                return next;
            }
            long number = next & 0x7FL;
            int bits = 7;
            do {
                next = in[at++];
                number |= (next & 0x7FL) << bits;
                bits += 7;
            } while (next < 0);
            return number;
        }

        private Object[] readAll(int count) {
            Object[] all = new Object[count];
            for (int i = 0; i < count; i++) {
                all[i] = read();
            }
            return all;
        }

        private static Object record(Shape shape, Object[] parts) {
            try {
                return shape.whole().newInstance(parts);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        private Object remember(Object value) {
            values.add(value);
            return value;
        }
    }
}
