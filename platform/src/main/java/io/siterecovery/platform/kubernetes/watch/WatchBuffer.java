package io.siterecovery.platform.kubernetes.watch;

import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The data of one watch request that its follower has not read yet. It arrives on an event loop,
 * and is read on the follower's context with all that arrives until then. Changes of one object are
 * merged into the latest.
 */
final class WatchBuffer {

    /** Bytes that may wait for the follower. Above that, the rest waits at the API server. */
    private static final int MAX_UNREAD_BYTES = 1 << 20;

    private final Context context;
    private final Consumer<byte[]> reader;
    private final Consumer<RuntimeException> failed;
    private final WatchLines lines = new WatchLines();
    private final WatchPacing pacing = new WatchPacing(System.nanoTime());
    private final List<byte[]> unread = new ArrayList<>();
    private ApiConnection.@Nullable Stream answer;
    private int unreadBytes;
    private boolean paused;
    private boolean finished;

    /**
     * @param reader receives each event
     * @param failed called if the data or an event cannot be read
     */
    WatchBuffer(Context context, Consumer<byte[]> reader, Consumer<RuntimeException> failed) {
        this.context = context;
        this.reader = reader;
        this.failed = failed;
    }

    /** Sets the answer that is paused while too much data waits. Data may have come before. */
    synchronized void opened(ApiConnection.Stream body) {
        answer = body;
        pauseIfFull();
    }

    void arrived(byte[] chunk) {
        if (isFirstUnread(chunk)) {
            context.runOnContext(now -> readWhenPermitted());
        }
    }

    /** Ignores all later data. */
    synchronized void finish() {
        finished = true;
    }

    /** Reads all waiting data at once. Called on the follower's context. */
    void read() {
        long started = System.nanoTime();
        try {
            List<byte[]> all = lines.accept(take());
            List<byte[]> latest = WatchEventCoalescer.of(all);
            latest.forEach(reader);
            String last = latest.isEmpty() ? "" : WatchEventHeader.of(latest.getLast()).object();
            pacing.record(started, System.nanoTime(), all.size(), latest.size(), last);
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    private synchronized boolean isFirstUnread(byte[] chunk) {
        if (finished) {
            return false;
        }
        unread.add(chunk);
        unreadBytes += chunk.length;
        pauseIfFull();
        return unread.size() == 1;
    }

    private void readWhenPermitted() {
        long wait = pacing.delay(System.nanoTime()).toMillis();
        if (wait > 0) {
            context.owner().setTimer(wait, fired -> readWhenPermitted());
        } else {
            read();
        }
    }

    private void pauseIfFull() {
        if (answer != null && !paused && unreadBytes >= MAX_UNREAD_BYTES) {
            answer.pause();
            paused = true;
        }
    }

    private synchronized List<byte[]> take() {
        List<byte[]> chunks = List.copyOf(unread);
        unread.clear();
        unreadBytes = 0;
        if (answer != null && paused) {
            answer.resume();
            paused = false;
        }
        return chunks;
    }
}
