package io.siterecovery.failover.testfailovers;

import io.vertx.core.AsyncResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the writes of disks through LINSTOR. Each disk has calls of its own, so that a call that
 * hangs does not delay the other disks.
 *
 * <p>A call without an answer may have died with its controller, or LINSTOR may be slow. Therefore
 * a call with a short time limit is repeated until it is answered, and beside it there is one with
 * a long limit. Resuming writes twice has no effect.
 */
final class WriteResumption {

    private static final Logger LOG = LoggerFactory.getLogger(WriteResumption.class);

    /** LINSTOR usually needs less. Production waits, so the next call has to follow soon. */
    private static final Duration SHORT = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** For the node agents to say that a disk takes writes, before it is resumed again. */
    private static final Duration TO_CONFIRM = Duration.ofSeconds(5);

    private static final class Disk {
        private boolean askedShortly;
        private boolean askedPatiently;
        private boolean hangs;
        private boolean warned;
        private Instant answered = Instant.MIN;
    }

    private final Supplier<Instant> clock;
    private final Map<String, Disk> disks = new HashMap<>();
    private int calls;

    WriteResumption(Supplier<Instant> clock) {
        this.clock = clock;
    }

    /**
     * Sends the calls that are due, and returns. Call it again every second until writes go on.
     *
     * @param suspended whether the node agents say that a disk takes no writes
     */
    void resume(LinstorApi linstor, Collection<String> resources, Predicate<String> suspended) {
        for (String resource : resources) {
            Disk disk = disks.computeIfAbsent(resource, _ -> new Disk());
            Duration pause = suspended.test(resource) ? RETRY : TO_CONFIRM;
            if (clock.get().isBefore(disk.answered.plus(pause))) {
                continue;
            }
            if (!disk.askedShortly) {
                disk.askedShortly = true;
                Instant sent = clock.get();
                linstor.resumeWrites(resource, mark(), SHORT)
                        .onComplete(
                                answer -> {
                                    disk.askedShortly = false;
                                    disk.hangs = !clock.get().isBefore(sent.plus(SHORT));
                                    note(resource, disk, answer);
                                });
            }
            if (disk.hangs && !disk.askedPatiently) {
                disk.askedPatiently = true;
                linstor.resumeWrites(resource, mark(), LinstorApi.DEADLINE)
                        .onComplete(
                                answer -> {
                                    disk.askedPatiently = false;
                                    note(resource, disk, answer);
                                });
            }
        }
    }

    private String mark() {
        return clock.get() + " " + ++calls;
    }

    private void note(String resource, Disk disk, AsyncResult<?> answer) {
        if (answer.succeeded()) {
            disk.answered = clock.get();
            disk.hangs = false;
            disk.warned = false;
        } else if (!disk.warned) {
            disk.warned = true;
            LOG.atWarn()
                    .addKeyValue("resource", resource)
                    .addKeyValue("reason", answer.cause().getMessage())
                    .log("LINSTOR did not resume writes; asking again");
        }
    }

    /** When LINSTOR had resumed all of these; empty if it has not. */
    Optional<Instant> answered(Collection<String> resources) {
        return answers(resources).min(Comparator.naturalOrder()).filter(Instant.MIN::isBefore);
    }

    /** Its last answer for any of these; {@link Instant#MIN} if there was none. */
    Instant lastAnswer(Collection<String> resources) {
        return answers(resources).max(Comparator.naturalOrder()).orElse(Instant.MIN);
    }

    private Stream<Instant> answers(Collection<String> resources) {
        return resources.stream()
                .map(resource -> disks.getOrDefault(resource, new Disk()).answered);
    }
}
