package io.siterecovery.pgctl.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatusBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeTest {

  /** Columns: the state, the conditions that are True at the end, and the exit code. */
  @ParameterizedTest
  @CsvSource({
    "Completed, LockHeld Granted TargetRunning, 0",
    "Failed, '', 1",
    "Failed, LockHeld RolledBack, 3",
    "Failed, LockHeld, 3",
    "Failed, LockHeld Granted, 4"
  })
  void the_exit_code_shows_which_site_owns_the_group(String state, String held, int code) {
    List<Condition> conditions =
        Stream.of(held.split(" ", -1))
            .filter(type -> !type.isEmpty())
            .map(type -> new Condition(type, "True", "R", "", null, null))
            .toList();
    FailoverStatus status =
        FailoverStatusBuilder.builder().state(state).conditions(conditions).build();
    assertThat(Outcome.of(status).code()).isEqualTo(code);
  }
}
