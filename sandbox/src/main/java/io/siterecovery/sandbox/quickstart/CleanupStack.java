package io.siterecovery.sandbox.quickstart;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.LoggerFactory;

/**
 * Stops all resources once, in reverse order: after a failure, after Ctrl-C during the start, or at
 * the end.
 */
final class CleanupStack implements AutoCloseable {

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private boolean closed;

  /**
   * Adds a resource.
   *
   * @return the resource
   * @throws QuickstartFailure if everything was stopped already; the resource is then closed
   */
  <T extends AutoCloseable> T hold(T resource) {
    synchronized (this) {
      if (!closed) {
        open.push(resource);
        return resource;
      }
    }
    close(resource);
    throw new QuickstartFailure("stopped");
  }

  synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    while (true) {
      AutoCloseable next;
      synchronized (this) {
        closed = true;
        next = open.poll();
      }
      if (next == null) {
        return;
      }
      close(next);
    }
  }

  private static void close(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      LoggerFactory.getLogger(CleanupStack.class)
          .atWarn()
          .addKeyValue("resource", resource.getClass().getName())
          .setCause(e)
          .log("failed to close a resource");
    }
  }
}
