package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.mutant.AlteredDecisions.GroupActions;
import io.siterecovery.simulator.mutant.AlteredDecisions.Steps;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A planted bug.
 *
 * @param name the value for {@code --mutant}
 * @param what a description of the bug
 * @param bugs creates a new instance for each schedule
 */
public record Mutant(String name, String what, Supplier<Bugs> bugs) {

  static Mutant deciding(String name, String what, UnaryOperator<Decisions> alter) {
    return new Mutant(name, what, () -> new OtherDecisions(alter));
  }

  /** Failovers decide from an altered observation. */
  static Mutant seeing(String name, String what, UnaryOperator<Observation> alter) {
    return deciding(name, what, original -> AlteredDecisions.withObservation(original, alter));
  }

  /** Alters the decisions of some failover steps. */
  static Mutant stepping(String name, String what, Steps alter) {
    return deciding(name, what, original -> AlteredDecisions.stepping(original, alter));
  }

  /** Alters the effects that were decided for a group. */
  static Mutant doing(String name, String what, GroupActions alter) {
    return deciding(name, what, original -> AlteredDecisions.doing(original, alter));
  }

  static Mutant acting(String name, String what, UnaryOperator<Ports> alter) {
    return new Mutant(name, what, () -> new OtherPorts(alter));
  }

  static Mutant waiting(String name, String what, UnaryOperator<TenantExecutor> alter) {
    return new Mutant(name, what, () -> new OtherExecutor(alter));
  }

  private record OtherDecisions(UnaryOperator<Decisions> alter) implements Bugs {
    @Override
    public Decisions decisions(Decisions original) {
      return alter.apply(original);
    }
  }

  private record OtherPorts(UnaryOperator<Ports> alter) implements Bugs {
    @Override
    public Ports ports(Ports original) {
      return alter.apply(original);
    }
  }

  private record OtherExecutor(UnaryOperator<TenantExecutor> alter) implements Bugs {
    @Override
    public TenantExecutor turns(TenantExecutor original) {
      return alter.apply(original);
    }
  }
}
