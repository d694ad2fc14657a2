package io.siterecovery.pgctl.output;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of anything that pgctl waits for: a status line with the elapsed time, and
 * above it the lines for what has happened. A watch can deliver a status twice, so the printer
 * remembers what it has printed. Parallel watches may share one printer.
 */
public final class ProgressPrinter implements AutoCloseable {

  public static final String NO_STATUS = "waiting for the control plane";

  private final Terminal terminal;
  private final long began = System.nanoTime();
  private final Set<Object> printed = ConcurrentHashMap.newKeySet();
  private final Map<Object, Object> latest = new ConcurrentHashMap<>();
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().unstarted(task));
  private volatile String activity;
  private @Nullable Thread onInterrupt;

  /** For a request that the control plane has yet to read. */
  public ProgressPrinter(Terminal terminal) {
    this(terminal, NO_STATUS);
  }

  public ProgressPrinter(Terminal terminal, String activity) {
    this.terminal = terminal;
    this.activity = activity;
    var _ = clock.scheduleAtFixedRate(this::draw, 0, 1, TimeUnit.SECONDS);
  }

  public Terminal terminal() {
    return terminal;
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - began);
  }

  /** Replaces the text of the status line. */
  public void update(String text) {
    activity = text;
    draw();
  }

  /** Shows a request whose status has a phase and a message. */
  public void phase(@Nullable String phase, @Nullable String message) {
    if (phase != null && !phase.isEmpty() && hasChanged("phase", phase)) {
      terminal.step(phase);
    }
    update(Objects.requireNonNullElse(message, NO_STATUS));
  }

  /** Prints the lines for an event, unless they were printed before. */
  public void once(Object event, Runnable print) {
    if (isNew(event)) {
      print.run();
    }
  }

  /** Records an event, and returns true only the first time. */
  public boolean isNew(Object event) {
    return printed.add(event);
  }

  public boolean hasPrinted(Object event) {
    return printed.contains(event);
  }

  /** Records a value, and returns whether it differs from the subject's previous one. */
  public boolean hasChanged(Object subject, Object value) {
    return !value.equals(latest.put(subject, value));
  }

  /** Prints at intervals until the printer is closed. */
  public void every(int seconds, Runnable print) {
    var _ = clock.scheduleWithFixedDelay(print, seconds, seconds, TimeUnit.SECONDS);
  }

  /** Sets what to print if the user presses Ctrl-C before the printer is closed. */
  public void onInterrupt(Runnable print) {
    onInterrupt = new Thread(print);
    Runtime.getRuntime().addShutdownHook(onInterrupt);
  }

  private void draw() {
    if (!clock.isShutdown()) {
      terminal.wait(elapsed().toSeconds() + " s  " + activity);
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
    if (onInterrupt != null) {
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
  }
}
