package io.siterecovery.sandbox.kubernetes.faults;

import java.time.Duration;

/** A fault that is injected into a request. */
public sealed interface Fault {
  /** The request is carried out after a delay. */
  record Latency(Duration delay) implements Fault {}

  /**
   * The request is refused and not carried out.
   *
   * @param code 429, 500 or 503
   */
  record Refusal(int code) implements Fault {}

  /** The client gets a time-out (504), and the request was not carried out. */
  record TimeoutBefore() implements Fault {}

  /** The client gets a time-out (504), although the request was carried out. */
  record TimeoutAfter() implements Fault {}

  /** The version from which a watch or a page of a list continues is no longer held (410). */
  record Gone() implements Fault {}
}
