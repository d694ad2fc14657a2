package io.siterecovery.platform.kubernetes.watch;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many clients list their objects again at the same time. When a shared API server
 * returns, all its deployments do that, and their pages would arrive faster than they are read.
 *
 * <p>All lists of a client run in one turn, so that its facts are complete soon. A turn has a
 * deadline, because a slow server must not delay the deployments of other servers for long.
 */
final class RelistLimiter {

    private static final class Turn {
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private int lists;
    }

    private final int turnsAtOnce;
    private final Duration longestTurn;
    private final Map<Object, Turn> running = new HashMap<>();
    private final SequencedMap<Object, Turn> waiting = new LinkedHashMap<>();

    RelistLimiter(int turnsAtOnce, Duration longestTurn) {
        this.turnsAtOnce = turnsAtOnce;
        this.longestTurn = longestTurn;
    }

    /** Passes a list to the executor when it is the client's turn. No thread waits for that. */
    synchronized void submit(Object client, Runnable list, Executor executor) {
        Turn present = running.get(client);
        Turn turn = present != null ? present : waiting.computeIfAbsent(client, _ -> new Turn());
        turn.lists++;
        var _ = turn.begun.thenRunAsync(list, executor).whenComplete((_, _) -> listed(turn));
        beginNext();
    }

    private synchronized void listed(Turn turn) {
        if (--turn.lists == 0) {
            turn.ended.complete(null);
        }
    }

    private synchronized void end(Object client) {
        running.remove(client);
        beginNext();
    }

    private void beginNext() {
        while (running.size() < turnsAtOnce && !waiting.isEmpty()) {
            Map.Entry<Object, Turn> next = waiting.pollFirstEntry();
            Turn turn = next.getValue();
            running.put(next.getKey(), turn);
            var _ =
                    turn.ended
                            .completeOnTimeout(null, longestTurn.toMillis(), TimeUnit.MILLISECONDS)
                            .thenRun(() -> end(next.getKey()));
            turn.begun.complete(null);
        }
    }
}
