package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.taint.Taints.Asked;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers that one failover got during its present step. They are not stored. After a restart, the
 * questions are asked again.
 */
final class FailoverMemory {

    /** An API server follows a new policy within a second or two. */
    private static final Duration POLICY_TAKES = Duration.ofSeconds(5);

    private static final Duration TRY_AGAIN_AFTER = Duration.ofMillis(500);

    final ThrottledStatusWriter statusWriter = new ThrottledStatusWriter();
    String step = "";
    Fence fence = Fence.UNTRIED;
    @Nullable Map<String, Long> topicEnds;
    @Nullable SourceInspection inspection;
    @Nullable Asked neighbours;
    boolean desiredStateShown;
    int triesToHide;
    @Nullable String orderer;
    private @Nullable Instant fenceTriedSince;
    private boolean ordererAsked;
    private @Nullable Stored stored;

    /**
     * Returns the failover as it was parsed last, unless its object has changed. Parsing costs more
     * than a look at the result.
     */
    @SuppressWarnings("ReferenceEquality") // The same object has the same parsed form.
    Stored read(CustomResourceFact fact, Function<CustomResourceFact, Stored> reader) {
        Stored known = stored;
        if (known == null || known.fact() != fact) {
            known = reader.apply(fact);
            stored = known;
        }
        return known;
    }

    /** A policy that is there and still refuses nothing is not waited for any longer. */
    void fenceTried(Fence found, Instant now) {
        Instant since = Objects.requireNonNullElse(fenceTriedSince, now);
        fenceTriedSince = since;
        boolean late = now.isAfter(since.plus(POLICY_TAKES));
        fence = found == Fence.UNTRIED && late ? Fence.REACTIVE : found;
    }

    /** No event tells when a new policy begins to refuse. */
    Optional<Instant> triesFenceAgain(Instant now) {
        return fence == Fence.UNTRIED && fenceTriedSince != null
                ? Optional.of(now.plus(TRY_AGAIN_AFTER))
                : Optional.empty();
    }

    /**
     * Asks once through which program the failover was ordered with force. Nothing waits for the
     * answer.
     */
    void askWhoOrdered(Supplier<Future<Optional<String>>> question) {
        if (!ordererAsked) {
            ordererAsked = true;
            question.get().onSuccess(found -> orderer = found.orElse(null));
        }
    }

    /**
     * Begins a step. Answers from an earlier step are discarded, because each step asks its own
     * questions.
     */
    void enter(String next) {
        if (!next.equals(step)) {
            boolean proven = step.equals("Proving") && next.equals("Granting");
            step = next;
            desiredStateShown = false;
            neighbours = null;
            if (!proven) {
                inspection = null;
            }
            if (next.equals("Closing")) {
                fence = Fence.UNTRIED;
            }
            fenceTriedSince = null;
            if (next.equals("Closing") || next.equals("StoppingVMs")) {
                topicEnds = null;
            }
        }
    }
}
