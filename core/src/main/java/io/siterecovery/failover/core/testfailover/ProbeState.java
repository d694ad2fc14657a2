package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.TestFailoverStatus.ProbeResult;

/** The state of a probe in a test failover. */
public enum ProbeState {
  RUNNING("Running"),
  SUCCEEDED("Succeeded"),
  FAILED("Failed");

  private final String value;

  ProbeState(String value) {
    this.value = value;
  }

  /** The value in the TestFailover's status. */
  public String value() {
    return value;
  }

  public boolean matches(ProbeResult probe) {
    return value.equals(probe.state());
  }
}
