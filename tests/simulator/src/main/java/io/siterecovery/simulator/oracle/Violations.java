package io.siterecovery.simulator.oracle;

import java.util.Optional;
import java.util.function.BiConsumer;

/** Takes the name of each violated invariant, and what has happened. */
interface Violations extends BiConsumer<String, String> {

  /** An excuse covers only this violation. The schedule goes on, and so do all checks. */
  void unless(Optional<Excuse> excuse, String rule, String what);

  @Override
  default void accept(String rule, String what) {
    unless(Optional.empty(), rule, what);
  }
}
