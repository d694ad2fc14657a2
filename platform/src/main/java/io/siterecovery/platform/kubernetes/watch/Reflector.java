package io.siterecovery.platform.kubernetes.watch;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.flowcontrol.TimeSlice;
import io.siterecovery.platform.kubernetes.http.ApiAnswers;
import io.siterecovery.platform.kubernetes.http.ApiCalls.Page;
import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.siterecovery.platform.kubernetes.http.ApiPath;
import io.siterecovery.platform.kubernetes.http.WatchSource;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running watch of one follower. It lists the objects, watches from there, and lists again if the
 * stream cannot be resumed.
 *
 * <p>It stores no objects. It uses a virtual thread only while it lists or connects, because there
 * are many watches: most are idle, and all of a lost site wait for a retry. While the follower is
 * busy, at most one page of a list or 1 MiB of the stream are read. The rest waits at the API
 * server.
 */
final class Reflector implements Runnable, Watch {

    private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);
    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(2);

    /**
     * While a cluster does not answer, one watch probes it. The others retry after this time, or
     * when the probe is answered.
     */
    private static final Duration WAIT_FOR_PROBER = Duration.ofSeconds(30);

    /**
     * Maximum retry interval for a kind that is not installed or that the credential may not read.
     */
    private static final Duration MAX_RETRY_DELAY_WHEN_REFUSED = Duration.ofSeconds(10);

    static final int MIN_STREAM_SECONDS = 300;
    private static final int STREAM_GRACE_SECONDS = 60;

    private final Reflectors peers;
    private final ApiPath path;
    private final WatchSource source;
    private final ResourceKind kind;
    private final Context context;
    private final Keeper follower;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile CompletableFuture<Void> delivering = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Boolean> woken = new CompletableFuture<>();
    private volatile @Nullable Stream stream;
    private volatile String version;
    private Duration wait = MIN_RETRY_DELAY;
    private boolean resuming;
    private @Nullable Reason reported;

    /**
     * Prepares the watch.
     *
     * @param version up to which the follower knows all objects; empty: it must receive them
     */
    Reflector(
            Reflectors peers,
            ApiPath path,
            WatchSource source,
            ResourceKind kind,
            Context context,
            Keeper follower,
            String version) {
        this.peers = peers;
        this.path = path;
        this.source = source;
        this.kind = kind;
        this.context = context;
        this.follower = follower;
        this.version = version;
    }

    @Override
    public void run() {
        attempt(this::connect);
    }

    private void connect() {
        if (version.isEmpty()) {
            listed();
        }
        new Stream().open();
    }

    /** Continues after a stream. */
    private void resume(Stream ended) {
        if (resumesAtOnce(ended)) {
            new Stream().open();
        } else {
            woken = new CompletableFuture<>();
            backOff(MAX_RETRY_DELAY);
        }
    }

    private void reconnect() {
        if (!version.isEmpty()) {
            new Stream().open();
            return;
        }
        if (reported != null) {
            // A server that does not answer must take no turn from those that do.
            peers.calls().tryToList(path).join();
            peers.answered(this);
        }
        peers.inTurn(this);
    }

    /** Runs a step towards an open stream. If it fails, the next attempt is planned. */
    private void attempt(Runnable step) {
        if (closed.isDone()) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            version = "";
            if (!closed.isDone()) {
                failed(ApiAnswers.ofThrown(e));
            }
        }
    }

    private void listed() {
        String until = list();
        deliver(List.of(follower::listed, () -> version = until)).join();
        reported = null;
        wait = MIN_RETRY_DELAY;
        resuming = false;
    }

    /**
     * Whether the next stream follows without a pause. Throws if it cannot continue where the last
     * one ended.
     */
    private boolean resumesAtOnce(Stream last) {
        KubernetesFailure failure = last.failure;
        if (failure == null) {
            resuming = false;
        } else if (failure.reason() == Reason.UNREACHABLE && (!resuming || last.progressed)) {
            resuming = true;
        } else {
            throw failure;
        }
        if (!last.progressed && !resuming) {
            return false;
        }
        wait = MIN_RETRY_DELAY;
        return true;
    }

    @Override
    public String version() {
        return version;
    }

    /** Ends a wait between attempts, because the API server answers again. */
    void reconnectNow() {
        woken.complete(true);
    }

    /** Ends the present stream, because its connection was replaced. */
    void breakStream() {
        Stream present = stream;
        if (present != null) {
            present.stop();
        }
        woken.complete(true);
    }

    @Override
    public void close() {
        if (closed.complete(null)) {
            peers.answered(this);
            // If the follower's context is gone, this future would never complete.
            delivering.complete(null);
            peers.closed(this);
            breakStream();
        }
    }

    private void failed(KubernetesFailure failure) {
        if (failure.reason() == Reason.EXPIRED && wait.equals(MIN_RETRY_DELAY)) {
            // No change was lost. Only the version has expired, and a list returns a new one.
            wait = wait.multipliedBy(2);
            peers.inTurn(this);
            return;
        }
        if (reported != failure.reason()) {
            reported = failure.reason();
            deliver(List.of(() -> follower.lost(failure))).join();
        }
        // This comes before the choice of the prober, because the prober may get its answer at
        // once.
        woken = new CompletableFuture<>();
        switch (failure.reason()) {
            case UNREACHABLE -> {
                if (peers.probes(this)) {
                    backOff(MAX_RETRY_DELAY);
                } else {
                    retryWithin(WAIT_FOR_PROBER, _ -> {});
                }
            }
            case NOT_FOUND, FORBIDDEN -> {
                peers.answered(this);
                backOff(MAX_RETRY_DELAY_WHEN_REFUSED);
            }
            default -> {
                peers.answered(this);
                backOff(MAX_RETRY_DELAY);
            }
        }
    }

    private void backOff(Duration longest) {
        Duration doubled = wait.multipliedBy(2);
        Duration next = doubled.compareTo(longest) > 0 ? longest : doubled;
        retryWithin(wait, early -> wait = early ? MIN_RETRY_DELAY : next);
    }

    /**
     * Connects after this time, or when the watch is woken.
     *
     * @param before is told whether it was woken
     */
    private void retryWithin(Duration time, Consumer<Boolean> before) {
        var _ =
                woken.completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
                        .thenAccept(before)
                        .thenRun(() -> peers.executor().execute(() -> attempt(this::reconnect)));
    }

    private String list() {
        Set<ObjectName> gone = new HashSet<>();
        onContext(() -> gone.addAll(follower.kept())).join();
        Page page;
        String token = "";
        do {
            page = peers.calls().page(path, kind, token).join();
            peers.answered(this);
            List<Runnable> calls = new ArrayList<>();
            for (GenericKubernetesResource object : page.items()) {
                gone.remove(ObjectName.of(object));
                calls.add(() -> follower.observed(object));
            }
            deliver(calls).join();
            token = page.continueToken();
        } while (!token.isEmpty() && !closed.isDone());
        List<Runnable> calls = new ArrayList<>();
        gone.forEach(name -> calls.add(() -> follower.vanished(name.namespace(), name.name())));
        deliver(calls).join();
        return page.resourceVersion();
    }

    /**
     * Calls the follower on its context, one call after the other; completes when they have
     * returned.
     */
    private CompletableFuture<Void> deliver(List<Runnable> calls) {
        if (calls.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        TimeSlice slice = new TimeSlice();
        return onContext(() -> calls.forEach(each -> slice.run(() -> call(each))));
    }

    /** Runs work on the follower's context; completes when it is done, or if it never will be. */
    private CompletableFuture<Void> onContext(Runnable work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        delivering = done;
        if (closed.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        context.runOnContext(
                start -> {
                    try {
                        work.run();
                    } finally {
                        done.complete(null);
                    }
                });
        return done;
    }

    /** Calls the follower; returns false if the watch is closed. */
    private boolean call(Runnable callback) {
        if (closed.isDone()) {
            return false;
        }
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.atError()
                    .addKeyValue("cluster", peers.cluster())
                    .addKeyValue("path", path)
                    .setCause(e)
                    .log("follower failed; continuing with the next object");
        }
        return true;
    }

    /** One watch request. */
    private final class Stream {

        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final WatchBuffer buffer =
                new WatchBuffer(context, this::read, ended::completeExceptionally);
        private volatile boolean progressed;
        private volatile @Nullable KubernetesFailure failure;

        /** Opens the stream; throws if that fails. */
        void open() {
            stream = this;
            if (closed.isDone()) {
                return;
            }
            int seconds =
                    ThreadLocalRandom.current().nextInt(MIN_STREAM_SECONDS, 2 * MIN_STREAM_SECONDS);
            ApiConnection.Stream body = source.open(version, seconds, buffer::arrived).join();
            buffer.opened(body);
            var _ =
                    body.ended()
                            .whenComplete(
                                    (done, thrown) -> {
                                        if (thrown == null) {
                                            ended.complete(null);
                                        } else {
                                            ended.completeExceptionally(thrown);
                                        }
                                    });
            var _ =
                    ended.orTimeout(seconds + STREAM_GRACE_SECONDS, TimeUnit.SECONDS)
                            .whenCompleteAsync(
                                    (done, thrown) -> ended(body, thrown), peers.executor());
        }

        private void ended(ApiConnection.Stream body, @Nullable Throwable thrown) {
            failure = thrown == null ? null : ApiAnswers.ofThrown(thrown);
            body.cancel();
            buffer.finish();
            onContext(buffer::read).join();
            stream = null;
            attempt(() -> resume(this));
        }

        void stop() {
            ended.completeExceptionally(
                    new KubernetesFailure(Reason.UNREACHABLE, 0, "the connection was replaced"));
        }

        private void read(byte[] line) {
            progressed = true;
            WatchEvent event = WatchEvent.parse(line);
            if (event instanceof WatchEvent.Stored(var object) && !closed.isDone()) {
                peers.objects().received(kind, object, line);
            }
            switch (event) {
                case WatchEvent.Stored(GenericKubernetesResource object) ->
                        call(object, () -> follower.observed(object));
                case WatchEvent.Deleted(GenericKubernetesResource object) -> {
                    ObjectName gone = ObjectName.of(object);
                    call(object, () -> follower.vanished(gone.namespace(), gone.name()));
                }
                case WatchEvent.Bookmark(String bookmark) ->
                        Reflector.this.call(() -> version = bookmark);
                case WatchEvent.Failed(KubernetesFailure failure) ->
                        ended.completeExceptionally(failure);
            }
        }

        private void call(GenericKubernetesResource object, Runnable call) {
            if (Reflector.this.call(call)) {
                version = object.getMetadata().getResourceVersion();
            }
        }
    }
}
