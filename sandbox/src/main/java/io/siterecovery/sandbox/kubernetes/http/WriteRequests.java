package io.siterecovery.sandbox.kubernetes.http;

import io.siterecovery.sandbox.kubernetes.auth.AccessRequest;
import io.siterecovery.sandbox.kubernetes.auth.User;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * The last write requests, including those that were refused or changed nothing. The number is
 * limited.
 */
public final class WriteRequests {

  /** A requested write, as in {@code patch virtualmachines production/web-1}. */
  public record Entry(long nanoTime, String user, String what) {}

  private static final int MAX_ENTRIES = 10_000;
  private static final Set<String> WRITES =
      Set.of("create", "update", "patch", "delete", "deletecollection");

  private final Deque<Entry> entries = new ArrayDeque<>();

  void add(User user, AccessRequest request) {
    boolean question = request.resource().endsWith("reviews");
    if (!request.isResource() || question || !WRITES.contains(request.verb())) {
      return;
    }
    String what =
        "%s %s %s/%s"
            .formatted(request.verb(), request.qualified(), request.namespace(), request.name());
    synchronized (entries) {
      entries.add(new Entry(System.nanoTime(), user.name(), what));
      if (entries.size() > MAX_ENTRIES) {
        entries.removeFirst();
      }
    }
  }

  /** Oldest first. */
  public List<Entry> entries() {
    synchronized (entries) {
      return List.copyOf(entries);
    }
  }
}
