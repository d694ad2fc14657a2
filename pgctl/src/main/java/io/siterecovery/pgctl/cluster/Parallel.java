package io.siterecovery.pgctl.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs tasks side by side, so that unreachable clusters cost one timeout in total. */
public final class Parallel {

  /** Runs the tasks in parallel, and returns their results in task order. */
  public static <T> List<T> run(List<Callable<T>> tasks) {
    List<FutureTask<T>> running = new ArrayList<>();
    for (Callable<T> task : tasks) {
      FutureTask<T> future = new FutureTask<>(task);
      running.add(future);
      Thread.ofVirtual().start(future);
    }
    List<T> results = new ArrayList<>();
    for (FutureTask<T> task : running) {
      try {
        results.add(task.get());
      } catch (ExecutionException e) {
        if (e.getCause() instanceof Failure failure) {
          throw failure;
        }
        throw new IllegalStateException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
    return results;
  }

  private Parallel() {}
}
