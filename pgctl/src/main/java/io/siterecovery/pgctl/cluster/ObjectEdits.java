package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Updates an object by read-modify-write, retrying on conflicts and transient failures. */
public final class ObjectEdits {
  /** An API server applies a changed admission policy, or its parameter, within seconds. */
  private static final int MAX_ATTEMPTS = 40;

  private static final Duration RETRY = Duration.ofMillis(250);

  /**
   * @param transitory which failures to retry in addition to conflicts
   */
  public static void edit(
      ApiServer api, String path, Consumer<ObjectNode> change, Predicate<Failure> transitory) {
    for (int attempt = 1; ; attempt++) {
      JsonNode before = api.get(path);
      ObjectNode after = before.deepCopy();
      change.accept(after);
      try {
        if (!after.equals(before)) {
          api.replace(path, after);
        }
        return;
      } catch (Failure e) {
        boolean conflict = e.kind() == Failure.Kind.CONFLICT;
        if (attempt == MAX_ATTEMPTS || !(conflict || transitory.test(e))) {
          throw e;
        }
        LockSupport.parkNanos(conflict ? 0 : RETRY.toNanos());
      }
    }
  }

  private ObjectEdits() {}
}
