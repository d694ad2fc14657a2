package io.siterecovery.simulator.mutant;

import io.siterecovery.agent.core.ActionGuard;
import io.siterecovery.simulator.control.Bugs;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** One bug for each check of the node agent's guard: the check is missing. */
final class GuardMutants {
  static List<Mutant> all() {
    return Stream.of(ActionGuard.Check.values())
        .map(check ->
            new Mutant(
                "no-" + check.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-check",
                "node agents skip the guard check " + check,
                () -> new Without(check)))
        .toList();
  }

  private record Without(ActionGuard.Check check) implements Bugs {
    @Override
    public Optional<ActionGuard.Check> skippedCheck() {
      return Optional.of(check);
    }
  }

  private GuardMutants() {}
}
