package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.TestFailoverStatus.Machine;

/** The state of a VM in a test failover. */
public enum MachineState {
  WAITING("Waiting"),
  STARTING("Starting"),
  RUNNING("Running"),
  VERIFIED("Verified"),
  FAILED("Failed");

  private final String value;

  MachineState(String value) {
    this.value = value;
  }

  /** The value in the TestFailover's status. */
  public String value() {
    return value;
  }

  public boolean matches(Machine machine) {
    return value.equals(machine.state());
  }
}
