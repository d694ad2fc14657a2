package io.siterecovery.failover.adapter;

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
 * Resumes disk writes through LINSTOR. Each disk has its own calls, so that one hanging call does
 * not delay the other disks.
 *
 * <p>A call without a response may have died with its controller, or LINSTOR may just be slow. A
 * call with a short timeout is therefore retried until it succeeds, in parallel with one that has a
 * long timeout. Resuming is idempotent.
 */
public final class WriteResumption {

  private static final Logger LOG = LoggerFactory.getLogger(WriteResumption.class);

  /** LINSTOR is usually faster. Production is blocked, so the retry must follow soon. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /** Time for the node agents to confirm that a disk accepts writes, before it is resumed again. */
  private static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(5);

  private static final class Disk {
    private boolean shortCallInFlight;
    private boolean longCallInFlight;
    private boolean hangs;
    private boolean warned;
    private Instant respondedAt = Instant.EPOCH;
  }

  private final Supplier<Instant> clock;
  private final Map<String, Disk> disks = new HashMap<>();
  private int calls;

  public WriteResumption(Supplier<Instant> clock) {
    this.clock = clock;
  }

  /**
   * Sends the calls that are due, without waiting. Call every second until writes have resumed.
   *
   * @param suspended whether the node agents report a disk as suspended
   */
  public void resume(
      LinstorApi linstor, Collection<String> resources, Predicate<String> suspended) {
    for (String resource : resources) {
      Disk disk = disks.computeIfAbsent(resource, _ -> new Disk());
      Duration pause = suspended.test(resource) ? RETRY : CONFIRMATION_DELAY;
      if (clock.get().isBefore(disk.respondedAt.plus(pause))) {
        continue;
      }
      if (!disk.shortCallInFlight) {
        disk.shortCallInFlight = true;
        Instant sent = clock.get();
        linstor
            .resumeWrites(resource, mark(), SHORT_TIMEOUT)
            .onComplete(response -> {
              disk.shortCallInFlight = false;
              disk.hangs = !clock.get().isBefore(sent.plus(SHORT_TIMEOUT));
              onResponse(resource, disk, response);
            });
      }
      if (disk.hangs && !disk.longCallInFlight) {
        disk.longCallInFlight = true;
        linstor
            .resumeWrites(resource, mark(), LinstorApi.DEADLINE)
            .onComplete(response -> {
              disk.longCallInFlight = false;
              onResponse(resource, disk, response);
            });
      }
    }
  }

  private String mark() {
    return clock.get() + " " + ++calls;
  }

  private void onResponse(String resource, Disk disk, AsyncResult<?> response) {
    if (response.succeeded()) {
      disk.respondedAt = clock.get();
      disk.hangs = false;
      disk.warned = false;
    } else if (!disk.warned) {
      disk.warned = true;
      LOG.atWarn()
          .addKeyValue("resource", resource)
          .addKeyValue("reason", response.cause().getMessage())
          .log("LINSTOR failed to resume writes; retrying");
    }
  }

  /** When LINSTOR had resumed all of these; empty if it has not. */
  public Optional<Instant> resumedAt(Collection<String> resources) {
    return responseTimes(resources).min(Comparator.naturalOrder()).filter(Instant.EPOCH::isBefore);
  }

  /** LINSTOR's latest response for any of these; {@link Instant#MIN} if there was none. */
  public Instant lastResponse(Collection<String> resources) {
    return responseTimes(resources).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
  }

  private Stream<Instant> responseTimes(Collection<String> resources) {
    return resources.stream().map(resource -> disks.getOrDefault(resource, new Disk()).respondedAt);
  }
}
