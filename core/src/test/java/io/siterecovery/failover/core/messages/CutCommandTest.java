package io.siterecovery.failover.core.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.NotRecovered;
import java.util.List;
import org.junit.jupiter.api.Test;

class CutCommandTest {

  private static final String ADVICE =
      " (to clear this, run on n1: drbdadm disconnect r:n2 && drbdadm connect r:n2)";

  @Test
  void a_detail_that_is_too_long_loses_its_whole_command() {
    String problem = "x".repeat(240);

    assertThat(Message.list(List.of(problem + ADVICE))).isEqualTo(problem + "…");
    assertThat(Message.list(List.of("x" + ADVICE))).isEqualTo("x" + ADVICE);
  }

  @Test
  void the_reason_of_a_vm_keeps_only_whole_commands() {
    String command = "on n1: drbdadm primary --force r && drbdadm secondary r";

    String why = new NotRecovered("vm", (command + "; ").repeat(30)).why();

    assertThat(why).hasSizeLessThanOrEqualTo(1024).endsWith(command + "…");
  }
}
