package io.siterecovery.platform;

import io.vertx.core.Future;
import java.util.Optional;

/** A module's part for one tenant. */
public interface TenantPart {

  /** Stops this part. Completes even if something fails to stop cleanly. */
  Future<?> stop();

  /**
   * The reason why this part is not ready yet, for {@code /readyz}; empty if it is. Called from any
   * thread.
   */
  default Optional<String> notReady() {
    return Optional.empty();
  }
}
