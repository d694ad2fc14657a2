package io.siterecovery.sandbox.kubernetes.http;

import io.siterecovery.sandbox.kubernetes.auth.AccessRequest;
import io.siterecovery.sandbox.kubernetes.auth.User;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts all requests since the server was created, also those that it refused. */
public final class RequestCounts {

  /**
   * @param what the verb and the resource, as in {@code patch virtualmachines.kubevirt.io}
   */
  public record Key(String user, String what) {}

  private final Map<Key, Long> counts = new ConcurrentHashMap<>();

  void add(User user, AccessRequest request) {
    String what = request.isResource() ? request.verb() + " " + request.qualified() : "other";
    counts.merge(new Key(user.name(), what), 1L, Long::sum);
  }

  public Map<Key, Long> all() {
    return Map.copyOf(counts);
  }
}
