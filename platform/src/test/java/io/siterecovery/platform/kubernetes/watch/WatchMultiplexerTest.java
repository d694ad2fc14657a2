package io.siterecovery.platform.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.kubernetes.http.ApiAnswers;
import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.siterecovery.platform.kubernetes.http.ApiPath;
import io.siterecovery.platform.kubernetes.http.WatchSource;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class WatchMultiplexerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String ALL = "/api/v1/configmaps";

    private final Api api = new Api();
    private WatchMultiplexer relay;

    @BeforeEach
    void make(Vertx vertx) {
        relay = new WatchMultiplexer(vertx, api::source);
    }

    @Test
    void readers_of_two_namespaces_share_one_stream() {
        Reader a = new Reader("a");
        Reader b = new Reader("b");
        api.put("a", "x", "1");
        api.put("b", "y", "2");
        await().atMost(TIMEOUT).until(() -> a.isUpToDate() && b.isUpToDate());
        assertThat(a.heard).containsExactly("a/x");
        assertThat(b.heard).containsExactly("b/y");
        assertThat(api.opened).containsExactly(ALL);
    }

    @Test
    void a_reader_from_a_forgotten_version_gets_its_own_stream() {
        long before = api.version();
        for (int i = 0; i < 2_000; i++) {
            api.put("b", "y", "x".repeat(200) + i);
        }
        Reader late = new Reader("b");
        await().atMost(TIMEOUT).until(late::isStreaming);
        new Reader("a", before, Map.of());
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () ->
                                assertThat(api.opened)
                                        .containsExactly(ALL, "/api/v1/namespaces/a/configmaps"));
    }

    @Test
    void a_version_that_is_gone_is_told_and_the_next_one_counts() {
        api.put("a", "x", "1");
        api.forgotten = api.version();
        CompletableFuture<ApiConnection.Stream> old = open("a", api.version() - 1);
        assertThat(reason(old)).isEqualTo(Reason.EXPIRED);
        Reader reader = new Reader("a");
        api.put("a", "x", "2");
        await().atMost(TIMEOUT).until(reader::isUpToDate);
    }

    @Test
    void after_a_restore_of_etcd_readers_get_the_new_events_and_none_of_the_lost_ones() {
        Reader before = new Reader("a");
        await().atMost(TIMEOUT).until(before::isStreaming);
        long snapshot = api.version();
        for (int i = 0; i < 10; i++) {
            api.put("a", "lost", "x" + i);
        }
        await().atMost(TIMEOUT).until(before::isUpToDate);
        before.stopWatching();
        api.away = true;
        api.end(new KubernetesFailure(Reason.UNREACHABLE, 0, "broken"));
        await().atMost(TIMEOUT).until(before::hasEnded);
        assertThat(reason(open("a", api.version()))).isEqualTo(Reason.UNREACHABLE);
        api.restoreEmpty(snapshot);

        Reader after = new Reader("a");
        await().atMost(TIMEOUT).until(after::isStreaming);
        api.put("a", "new", "1");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(after.heard).containsExactly("a/new"));
    }

    /** Random actions of the API server and of readers, in any order. */
    @Test
    void readers_miss_no_change_in_random_failures() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            List<Reader> readers = new ArrayList<>();
            for (int step = 0; step < 300; step++) {
                String namespace = "n" + random.nextInt(3);
                switch (random.nextInt(12)) {
                    case 0 -> readers.add(new Reader(namespace));
                    case 1 -> api.end(null);
                    case 2 -> api.end(new KubernetesFailure(Reason.UNREACHABLE, 0, "broken"));
                    case 3 -> api.forgotten = api.version();
                    case 4 -> api.remove(namespace, "x" + random.nextInt(4));
                    case 5 ->
                            readers.stream()
                                    .skip(random.nextInt(9))
                                    .findFirst()
                                    .ifPresent(Reader::pause);
                    case 6 -> readers.forEach(Reader::resume);
                    default ->
                            api.put(
                                    namespace,
                                    "x" + random.nextInt(4),
                                    "x".repeat(random.nextInt(4_000)));
                }
            }
            readers.forEach(Reader::resume);
            await("seed " + seed)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(TIMEOUT)
                    .until(() -> readers.stream().allMatch(Reader::isUpToDate));
            readers.forEach(Reader::close);
        }
    }

    private CompletableFuture<ApiConnection.Stream> open(String namespace, long version) {
        return relay.of(ResourceKind.CONFIG_MAP, namespace)
                .open(String.valueOf(version), 300, chunk -> {});
    }

    private static Reason reason(CompletableFuture<?> failing) {
        try {
            failing.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            throw new AssertionError("succeeded");
        } catch (CompletionException e) {
            return ApiAnswers.ofThrown(e).reason();
        }
    }

    /**
     * A reader that lists, watches from that version, and lists again when the version has expired.
     */
    private final class Reader {

        private final String namespace;
        private WatchLines lines = new WatchLines();
        private final List<String> heard = new CopyOnWriteArrayList<>();
        private Map<String, String> state = new TreeMap<>();
        private long version;
        private ApiConnection.@Nullable Stream stream;
        private int life;
        private boolean closed;

        Reader(String namespace) {
            this.namespace = namespace;
            list();
        }

        Reader(String namespace, long version, Map<String, String> state) {
            this.namespace = namespace;
            this.version = version;
            this.state = new TreeMap<>(state);
            watch();
        }

        private synchronized void list() {
            Api.Listed listed = api.list(namespace);
            state = new TreeMap<>(listed.objects());
            version = listed.version();
            watch();
        }

        private synchronized void watch() {
            if (closed) {
                return;
            }
            int mine = ++life;
            lines = new WatchLines();
            var _ =
                    relay.of(ResourceKind.CONFIG_MAP, namespace)
                            .open(String.valueOf(version), 300, chunk -> read(mine, chunk))
                            .whenComplete(
                                    (opened, failure) -> {
                                        if (failure != null) {
                                            again(failure);
                                            return;
                                        }
                                        synchronized (this) {
                                            stream = opened;
                                        }
                                        var _ =
                                                opened.ended()
                                                        .whenCompleteAsync(
                                                                (done, why) -> again(why));
                                    });
        }

        private void again(@Nullable Throwable failure) {
            if (failure != null && ApiAnswers.ofThrown(failure).reason() == Reason.EXPIRED) {
                list();
            } else {
                watch();
            }
        }

        private synchronized void read(int of, byte[] chunk) {
            assertThat(of).isEqualTo(life);
            for (byte[] line : lines.accept(List.of(chunk))) {
                WatchEventHeader head = WatchEventHeader.of(line);
                assertThat(Long.parseLong(head.version()))
                        .isGreaterThanOrEqualTo(head.isBookmark() ? version : version + 1);
                version = Long.parseLong(head.version());
                if (head.isOfObject()) {
                    heard.add(head.object());
                    if (head.isStored()) {
                        state.put(head.name(), head.version());
                    } else {
                        state.remove(head.name());
                    }
                }
            }
        }

        synchronized boolean isStreaming() {
            return stream != null;
        }

        synchronized void pause() {
            if (stream != null) {
                stream.pause();
            }
        }

        synchronized void resume() {
            if (stream != null) {
                stream.resume();
            }
        }

        synchronized boolean isUpToDate() {
            return stream != null && state.equals(api.list(namespace).objects());
        }

        /** Keeps the present stream, but opens no further one. */
        synchronized void stopWatching() {
            closed = true;
        }

        synchronized boolean hasEnded() {
            return stream != null && stream.ended().isDone();
        }

        synchronized void close() {
            closed = true;
            if (stream != null) {
                stream.cancel();
            }
        }
    }

    /** The versions of the objects by name, and all changes so far. */
    private static final class Api {

        record Listed(long version, Map<String, String> objects) {}

        private record Event(long version, String namespace, String line) {}

        private final class Open implements ApiConnection.Stream {

            private final String path;
            private final Consumer<byte[]> reader;
            private final CompletableFuture<Void> ended = new CompletableFuture<>();

            Open(String path, Consumer<byte[]> reader) {
                this.path = path;
                this.reader = reader;
            }

            void tell(Event event) {
                if (path.equals(ALL) || path.contains("/namespaces/" + event.namespace() + "/")) {
                    byte[] bytes = event.line().getBytes(StandardCharsets.UTF_8);
                    int cut = bytes.length / 2;
                    reader.accept(Arrays.copyOf(bytes, cut));
                    reader.accept(Arrays.copyOfRange(bytes, cut, bytes.length));
                }
            }

            @Override
            public int code() {
                return 200;
            }

            @Override
            public CompletableFuture<Void> ended() {
                return ended;
            }

            @Override
            public void pause() {}

            @Override
            public void resume() {}

            @Override
            public void cancel() {
                synchronized (Api.this) {
                    streams.remove(this);
                }
            }
        }

        private final List<String> opened = new CopyOnWriteArrayList<>();
        private final List<Event> events = new ArrayList<>();
        private final Map<String, Map<String, String>> objects = new TreeMap<>();
        private final List<Open> streams = new ArrayList<>();
        private long version = 100;
        volatile long forgotten;
        volatile boolean away;

        synchronized void restoreEmpty(long snapshot) {
            events.clear();
            objects.clear();
            version = snapshot;
            away = false;
        }

        synchronized long version() {
            return version;
        }

        synchronized Listed list(String namespace) {
            return new Listed(version, Map.copyOf(objects.getOrDefault(namespace, Map.of())));
        }

        synchronized void put(String namespace, String name, String value) {
            happens("MODIFIED", namespace, name, value);
            objects.computeIfAbsent(namespace, none -> new TreeMap<>())
                    .put(name, String.valueOf(version));
        }

        synchronized void remove(String namespace, String name) {
            if (objects.getOrDefault(namespace, new TreeMap<>()).remove(name) != null) {
                happens("DELETED", namespace, name, "");
            }
        }

        private void happens(String type, String namespace, String name, String value) {
            version++;
            Event event =
                    new Event(
                            version,
                            namespace,
                            """
                            {"type":"%s","object":{"metadata":{"name":"%s","namespace":"%s","resourceVersion":"%d"},"value":"%s"}}
                            """
                                    .formatted(type, name, namespace, version, value));
            events.add(event);
            streams.forEach(stream -> stream.tell(event));
        }

        synchronized void end(@Nullable Throwable why) {
            List<Open> all = List.copyOf(streams);
            streams.clear();
            for (Open stream : all) {
                if (why == null) {
                    stream.ended.complete(null);
                } else {
                    stream.ended.completeExceptionally(why);
                }
            }
        }

        WatchSource source(ApiPath path) {
            return (from, seconds, reader) -> {
                synchronized (this) {
                    opened.add(path.path());
                    if (away) {
                        return CompletableFuture.failedFuture(
                                new KubernetesFailure(Reason.UNREACHABLE, 0, "away"));
                    }
                    long since = Long.parseLong(from);
                    if (since < forgotten) {
                        return CompletableFuture.failedFuture(
                                new KubernetesFailure(Reason.EXPIRED, 410, "too old"));
                    }
                    Open stream = new Open(path.path(), reader);
                    events.stream().filter(event -> event.version() > since).forEach(stream::tell);
                    streams.add(stream);
                    return CompletableFuture.completedFuture(stream);
                }
            };
        }
    }
}
