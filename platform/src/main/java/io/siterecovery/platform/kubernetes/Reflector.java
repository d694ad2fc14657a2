package io.siterecovery.platform.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.flowcontrol.TimeSlice;
import io.siterecovery.platform.kubernetes.Resources.Page;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs list-and-watch for one event handler, on a virtual thread. It relists if the stream cannot
 * be resumed immediately, and stores no objects.
 *
 * <p>fabric8's informers are not used, because they silently reconnect from their last version. A
 * handler must learn that its data is stale, and only a relist detects an etcd restore.
 */
final class Reflector implements Watch {

  private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(200);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(2);

  /**
   * While a cluster is unreachable, one watch probes it. The others retry after this time, or when
   * the probe is answered.
   */
  private static final Duration WAIT_FOR_PROBER = Duration.ofSeconds(30);

  /**
   * Maximum retry interval for a kind that is not installed or that the credential may not read.
   */
  private static final Duration MAX_RETRY_DELAY_WHEN_REFUSED = Duration.ofSeconds(10);

  private final Reflectors peers;
  private final Resources resources;
  private final Selector selector;
  private final Context context;
  private final Keeper handler;
  private final Thread thread = Thread.ofVirtual().name("kubernetes-watch").unstarted(this::run);
  private final Semaphore woken = new Semaphore(0);

  private volatile boolean closed;
  private volatile @Nullable WatchStream stream;
  private volatile String version;
  private Duration retryDelay = MIN_RETRY_DELAY;
  private @Nullable Reason reported;
  private int refusedWatches;

  /** Whether a stream broke, and no later one has delivered an event or ended normally. */
  private boolean resuming;

  /**
   * Prepares the watch.
   *
   * @param version up to which the handler knows all objects; empty: it must receive them
   */
  Reflector(
      Reflectors peers,
      Resources resources,
      Selector selector,
      Context context,
      Keeper handler,
      String version) {
    this.peers = peers;
    this.resources = resources;
    this.selector = selector;
    this.context = context;
    this.handler = handler;
    this.version = version;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closed) {
        try {
          if (version.isEmpty()) {
            list();
          }
          watch();
        } catch (RuntimeException e) {
          if (!closed) {
            KubernetesFailure failure = ApiResponses.ofThrown(e);
            boolean onlyWatchRefused = !version.isEmpty() && failure.reason() == Reason.FORBIDDEN;
            refusedWatches = onlyWatchRefused ? refusedWatches + 1 : 0;
            // Each list resets the backoff, so a credential that may only list would do
            // so five times a second.
            if (refusedWatches > 1) {
              retryDelay = MAX_RETRY_DELAY_WHEN_REFUSED;
            }
            version = "";
            failed(failure);
          }
        }
      }
    } catch (InterruptedException e) {
      // The watch was closed.
    } finally {
      peers.closed(this);
    }
  }

  private void list() throws InterruptedException {
    Page page = page("");
    Set<ObjectName> gone = new HashSet<>();
    deliver(List.of(() -> gone.addAll(handler.kept())));
    while (true) {
      List<Runnable> calls = new ArrayList<>();
      for (GenericKubernetesResource object : page.items()) {
        gone.remove(ObjectName.of(object));
        calls.add(() -> handler.observed(object));
      }
      deliver(calls);
      if (page.continueToken().isEmpty()) {
        break;
      }
      page = page(page.continueToken());
    }
    List<Runnable> calls = new ArrayList<>();
    gone.forEach(name -> calls.add(() -> handler.vanished(name.namespace(), name.name())));
    String listedVersion = page.resourceVersion();
    calls.add(handler::listed);
    calls.add(() -> version = listedVersion);
    deliver(calls);
    reported = null;
    retryDelay = MIN_RETRY_DELAY;
    resuming = false;
  }

  private Page page(String token) {
    Page page =
        peers.calls().page(Urgency.FIRST, resources, selector, ApiCalls.PAGE_SIZE, token).join();
    peers.onResponse(this);
    return page;
  }

  /** Reads one stream. Throws if the next one cannot continue where it ended. */
  private void watch() throws InterruptedException {
    boolean progressed = false;
    try (WatchStream events = new WatchStream(resources, selector, version)) {
      stream = events;
      peers.calls().open(events);
      try {
        for (List<byte[]> lines = events.next(); !lines.isEmpty(); lines = events.next()) {
          progressed = true;
          refusedWatches = 0;
          resuming = false;
          read(lines);
        }
        resuming = false;
      } catch (KubernetesFailure failure) {
        if (failure.reason() != Reason.UNREACHABLE || resuming) {
          throw failure;
        }
        resuming = true;
      }
    }
    if (progressed || resuming) {
      retryDelay = MIN_RETRY_DELAY;
    } else {
      woken.drainPermits();
      backOff(MAX_RETRY_DELAY);
    }
  }

  private void read(List<byte[]> lines) throws InterruptedException {
    List<WatchEvent> events = new ArrayList<>();
    for (byte[] line : lines) {
      WatchEvent event = WatchEvent.parse(line);
      if (event instanceof WatchEvent.Stored(var object) && !closed) {
        peers.cache(resources.kind(), object, line);
      }
      events.add(event);
    }
    List<Runnable> calls = new ArrayList<>();
    for (WatchEvent event : WatchEvent.latest(events)) {
      switch (event) {
        case WatchEvent.Stored(var object) -> calls.add(at(object, () -> handler.observed(object)));
        case WatchEvent.Deleted(var object) -> {
          ObjectName gone = ObjectName.of(object);
          calls.add(at(object, () -> handler.vanished(gone.namespace(), gone.name())));
        }
        case WatchEvent.Bookmark(String bookmark) -> calls.add(() -> version = bookmark);
        case WatchEvent.Failed(KubernetesFailure failure) -> {
          deliver(calls);
          throw failure;
        }
      }
    }
    deliver(calls);
  }

  /** A callback after which the handler has reached the object's version. */
  private Runnable at(GenericKubernetesResource object, Runnable callback) {
    return () -> {
      try {
        callback.run();
      } finally {
        version = object.getMetadata().getResourceVersion();
      }
    };
  }

  private void failed(KubernetesFailure failure) throws InterruptedException {
    if (failure.reason() == Reason.EXPIRED && retryDelay.equals(MIN_RETRY_DELAY)) {
      // No change was lost. Only the version has expired, and a list returns a new one.
      retryDelay = retryDelay.multipliedBy(2);
      return;
    }
    if (reported != failure.reason()) {
      reported = failure.reason();
      deliver(List.of(() -> handler.lost(failure)));
    }
    // Unlike a call, a watch fails before the pause: its handler must know that its data is stale.
    pause(failure.retryAfter());
    // This comes before the choice of the prober, which may get its answer at once.
    woken.drainPermits();
    if (failure.reason() != Reason.UNREACHABLE) {
      peers.onResponse(this);
      boolean refused =
          failure.reason() == Reason.NOT_FOUND || failure.reason() == Reason.FORBIDDEN;
      backOff(refused ? MAX_RETRY_DELAY_WHEN_REFUSED : MAX_RETRY_DELAY);
    } else if (peers.probes(this)) {
      backOff(MAX_RETRY_DELAY);
    } else {
      isWokenWithin(WAIT_FOR_PROBER);
    }
  }

  private void backOff(Duration max) throws InterruptedException {
    Duration doubled = retryDelay.multipliedBy(2);
    Duration next = doubled.compareTo(max) > 0 ? max : doubled;
    retryDelay = isWokenWithin(retryDelay) ? MIN_RETRY_DELAY : next;
  }

  /** Nothing but closing the watch ends it early. */
  private static void pause(Duration time) throws InterruptedException {
    var _ = new Semaphore(0).tryAcquire(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private boolean isWokenWithin(Duration time) throws InterruptedException {
    return woken.tryAcquire(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Calls the handler on its context, and waits until all calls have returned. An {@link Error}
   * fails the watch, because the handler would take the objects that it missed for deleted.
   */
  private void deliver(List<Runnable> calls) throws InterruptedException {
    TimeSlice slice = new TimeSlice();
    FutureTask<?> delivery =
        new FutureTask<>(() -> calls.forEach(each -> slice.run(() -> call(each))), true);
    context.runOnContext(_ -> delivery.run());
    try {
      delivery.get();
    } catch (ExecutionException e) {
      throw new KubernetesFailure(Reason.OTHER, 0, "cannot process the response: " + e.getCause());
    }
  }

  private void call(Runnable callback) {
    if (closed) {
      return;
    }
    try {
      callback.run();
    } catch (RuntimeException e) {
      LOG.atError()
          .addKeyValue("cluster", peers.cluster())
          .addKeyValue("path", resources.path())
          .setCause(e)
          .log("watch event handler failed; continuing with the next object");
    }
  }

  @Override
  public String version() {
    return version;
  }

  /** Ends a wait between attempts, because the API server answers again. */
  void reconnectNow() {
    woken.release();
  }

  /** Ends the present stream, because its connection was replaced. */
  void breakStream() {
    WatchStream present = stream;
    if (present != null) {
      present.stop();
    }
    woken.release();
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
