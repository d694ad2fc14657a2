package io.siterecovery.platform.kubernetes.watch;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.siterecovery.platform.kubernetes.http.ApiPath;
import io.siterecovery.platform.kubernetes.http.WatchSource;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves watches of single namespaces from one watch of all namespaces. As at an API server, a
 * subscriber receives all events after the version that it has listed. The latest events of each
 * kind are kept for this. A subscriber that needs older ones, or that reads too slowly, gets a
 * stream of its own.
 */
public final class WatchMultiplexer {

    /** More than the events between a list and the watch that continues from it. */
    private static final int MAX_KEPT_BYTES = 256 << 10;

    private final Context loop;
    private final Function<ApiPath, WatchSource> watches;
    private final Map<ResourceKind, Kind> kinds = new HashMap<>();

    /**
     * Prepares the watches; each is opened for its first subscriber.
     *
     * @param watches opens watches at the API server
     */
    public WatchMultiplexer(Vertx vertx, Function<ApiPath, WatchSource> watches) {
        this.loop = ((VertxInternal) vertx).createEventLoopContext();
        this.watches = watches;
    }

    /** Events of a kind in one namespace. */
    public WatchSource of(ResourceKind kind, String namespace) {
        WatchSource own = watches.apply(ApiPath.collection(kind, namespace));
        return (version, seconds, reader) -> {
            Subscriber subscriber =
                    new Subscriber(
                            namespace,
                            Long.parseLong(version),
                            reader,
                            () -> own.open(version, seconds, reader));
            onLoop(() -> kinds.computeIfAbsent(kind, Kind::new).join(subscriber));
            return subscriber.opened;
        };
    }

    private void onLoop(Runnable work) {
        loop.runOnContext(now -> work.run());
    }

    private static final class Event {

        private final String namespace;
        private final long version;
        private final byte[] line;

        Event(String namespace, long version, byte[] line) {
            this.namespace = namespace;
            this.version = version;
            this.line = line;
        }
    }

    /** The watch of one kind. Used on the loop only. */
    private final class Kind {

        private final WatchSource source;
        private final Map<String, Set<Subscriber>> subscribers = new HashMap<>();
        private final Deque<Event> kept = new ArrayDeque<>();
        private int bytes;

        /** All events after this version are kept. */
        private long since;

        /** The version of the latest event; 0: the next subscriber sets the start. */
        private long latest;

        private @Nullable Stream stream;

        Kind(ResourceKind kind) {
            source = watches.apply(ApiPath.collection(kind, null));
        }

        void join(Subscriber subscriber) {
            if (latest == 0) {
                since = subscriber.from;
                latest = subscriber.from;
            }
            Stream present = stream == null ? open() : stream;
            var _ =
                    present.opened.whenComplete(
                            (done, failure) -> onLoop(() -> opened(present, subscriber, failure)));
        }

        private Stream open() {
            Stream next = new Stream();
            stream = next;
            next.open();
            return next;
        }

        private void opened(Stream by, Subscriber subscriber, @Nullable Throwable failure) {
            if (failure != null) {
                subscriber.opened.completeExceptionally(failure);
            } else if (!by.equals(stream)) {
                join(subscriber);
            } else if (subscriber.from < since) {
                subscriber.openOwnStream();
            } else {
                subscribers
                        .computeIfAbsent(subscriber.namespace, _ -> new HashSet<>())
                        .add(subscriber);
                subscriber.kind = this;
                subscriber.opened.complete(subscriber);
                kept.forEach(subscriber::receive);
            }
        }

        void leave(Subscriber subscriber) {
            subscribers.computeIfPresent(
                    subscriber.namespace,
                    (namespace, here) -> {
                        here.remove(subscriber);
                        return here.isEmpty() ? null : here;
                    });
        }

        private void read(byte[] line) {
            WatchEventHeader head = WatchEventHeader.of(line);
            byte[] whole = Arrays.copyOf(line, line.length + 1);
            whole[line.length] = '\n';
            if (head.version() == null) {
                // The event explains why the stream cannot continue. It concerns all subscribers.
                forget();
                allSubscribers().forEach(subscriber -> subscriber.reader.accept(whole));
                return;
            }
            latest = Long.parseLong(head.version());
            if (head.isOfObject()) {
                Event event = new Event(String.valueOf(head.namespace()), latest, whole);
                keep(event);
                List.copyOf(subscribers.getOrDefault(event.namespace, Set.of()))
                        .forEach(subscriber -> subscriber.receive(event));
            }
        }

        private void keep(Event event) {
            kept.add(event);
            bytes += event.line.length;
            while (bytes > MAX_KEPT_BYTES) {
                Event oldest = kept.remove();
                bytes -= oldest.line.length;
                since = oldest.version;
            }
        }

        private void forget() {
            kept.clear();
            bytes = 0;
            latest = 0;
        }

        private List<Subscriber> allSubscribers() {
            return subscribers.values().stream().flatMap(Set::stream).toList();
        }

        /** The stream has ended. The subscribers connect again, each from the latest version. */
        private void ended(@Nullable Throwable failure) {
            stream = null;
            List<Subscriber> all = allSubscribers();
            subscribers.clear();
            if (all.isEmpty()) {
                forget();
            }
            all.forEach(subscriber -> subscriber.end(latest, failure));
        }

        /** One watch request. */
        private final class Stream {

            private final WatchLines lines = new WatchLines();
            private final CompletableFuture<ApiConnection.Stream> opened =
                    new CompletableFuture<>();

            void open() {
                var _ =
                        source.open(
                                        String.valueOf(latest),
                                        Reflector.MIN_STREAM_SECONDS,
                                        chunk -> onLoop(() -> arrived(chunk)))
                                .whenComplete(
                                        (body, failure) -> onLoop(() -> answered(body, failure)));
            }

            private void answered(ApiConnection.Stream body, @Nullable Throwable failure) {
                if (failure == null) {
                    var _ =
                            body.ended()
                                    .whenComplete((done, why) -> onLoop(() -> finished(body, why)));
                    opened.complete(body);
                    return;
                }
                stream = null;
                // All subscribers list again. If etcd is being restored, they start at lower
                // versions, and the kept events will never have happened.
                forget();
                opened.completeExceptionally(failure);
            }

            private void arrived(byte[] chunk) {
                if (equals(stream)) {
                    lines.accept(List.of(chunk)).forEach(Kind.this::read);
                }
            }

            private void finished(ApiConnection.Stream body, @Nullable Throwable why) {
                body.cancel();
                if (equals(stream)) {
                    ended(why);
                }
            }
        }
    }

    /** The stream of one subscriber to one namespace. */
    private final class Subscriber implements ApiConnection.Stream {

        private final String namespace;
        private final long from;
        private final Consumer<byte[]> reader;
        private final Supplier<CompletableFuture<ApiConnection.Stream>> own;
        private final CompletableFuture<ApiConnection.Stream> opened = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private @Nullable Kind kind;
        private boolean paused;
        private boolean missed;

        Subscriber(
                String namespace,
                long from,
                Consumer<byte[]> reader,
                Supplier<CompletableFuture<ApiConnection.Stream>> own) {
            this.namespace = namespace;
            this.from = from;
            this.reader = reader;
            this.own = own;
        }

        void openOwnStream() {
            var _ =
                    own.get()
                            .whenComplete(
                                    (stream, failure) -> {
                                        if (failure == null) {
                                            opened.complete(stream);
                                        } else {
                                            opened.completeExceptionally(failure);
                                        }
                                    });
        }

        void receive(Event event) {
            if (!event.namespace.equals(namespace) || event.version <= from) {
                return;
            }
            if (paused) {
                missed = true;
            } else {
                reader.accept(event.line);
            }
        }

        void end(long latest, @Nullable Throwable failure) {
            if (!missed && latest > from) {
                reader.accept(bookmark(latest));
            }
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        }

        private static byte[] bookmark(long version) {
            return """
            {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"%d"}}}
            """
                    .formatted(version)
                    .getBytes(StandardCharsets.UTF_8);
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
        public void pause() {
            onLoop(() -> paused = true);
        }

        /**
         * Continues to read. If events were missed, this stream ends, and the next one has them.
         */
        @Override
        public void resume() {
            onLoop(
                    () -> {
                        paused = false;
                        if (missed) {
                            leave();
                            ended.complete(null);
                        }
                    });
        }

        @Override
        public void cancel() {
            onLoop(this::leave);
        }

        private void leave() {
            if (kind != null) {
                kind.leave(this);
            }
        }
    }
}
