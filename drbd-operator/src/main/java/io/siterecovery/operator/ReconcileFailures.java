package io.siterecovery.operator;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts the reconciles that ended with an exception. */
final class ReconcileFailures {

  private static final Logger log = LoggerFactory.getLogger(ReconcileFailures.class);

  private final AtomicLong count = new AtomicLong();

  void report(String key, RuntimeException failure) {
    count.incrementAndGet();
    log.atWarn().addKeyValue("key", key).setCause(failure).log("reconcile failed; retrying");
  }

  long count() {
    return count.get();
  }
}
