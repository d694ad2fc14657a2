package io.siterecovery.simulator.oracle;

/**
 * A violated invariant.
 *
 * @param rule the invariant's name
 */
public record Violation(String rule, String what) {

  @Override
  public String toString() {
    return rule + ": " + what;
  }
}
