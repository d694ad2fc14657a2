package io.siterecovery.simulator.engine;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs virtual threads on the caller's thread only, in the order in which they were woken. Blocking
 * code ({@code Future.await}) runs unchanged, and always in the same order.
 *
 * <p>The JDK has no public API to give a virtual thread its scheduler. This class uses the one of
 * the JDK's own tests.
 */
final class VirtualThreads {

  private static final Constructor<?> BUILDER = builder();

  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private final Executor here = this::woken;
  private final Thread owner = Thread.currentThread();
  private volatile @Nullable Throwable thrown;

  void start(Runnable what) {
    try {
      ((Thread.Builder.OfVirtual) BUILDER.newInstance(here))
          .uncaughtExceptionHandler((thread, e) -> thrown = e)
          .start(what);
    } catch (InstantiationException | IllegalAccessException | InvocationTargetException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Refuses a wake-up from another thread, because no seed determines its time. */
  private void woken(Runnable next) {
    Thread by = Thread.currentThread();
    if (by.isVirtual() || by.equals(owner)) {
      ready.add(next);
    } else {
      thrown = new IllegalStateException("woken from outside the simulation by " + by);
    }
  }

  /**
   * Runs until every thread has ended or waits.
   *
   * @throws IllegalStateException if one of them threw
   */
  void run() {
    Runnable next = ready.poll();
    while (next != null) {
      next.run();
      next = ready.poll();
    }
    if (thrown != null) {
      throw new IllegalStateException("uncaught exception in a simulated thread", thrown);
    }
  }

  private static Constructor<?> builder() {
    try {
      Constructor<?> constructor =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      constructor.setAccessible(true);
      return constructor;
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IllegalStateException(
          "the simulator requires JDK 25 and --add-opens java.base/java.lang=ALL-UNNAMED", e);
    }
  }
}
