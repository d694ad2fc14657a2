package io.siterecovery.pgctl.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperatorCommandsTest {

  @Test
  void there_is_one_line_for_each_node_whatever_the_number_of_failovers() {
    List<ManualCommand> commands =
        List.of(
            new ManualCommand("n2", "drbdadm secondary a"),
            new ManualCommand("n1", "drbdadm down a"),
            new ManualCommand("n2", "drbdadm connect b:n1"),
            new ManualCommand("n2", "drbdadm secondary a"));
    assertThat(new OperatorCommands(commands).lines())
        .containsExactly(
            "on n1:  drbdadm down a", "on n2:  drbdadm secondary a; drbdadm connect b:n1");
  }

  /** The first release stored the commands only in {@code status.operation.commands}. */
  @Test
  void a_status_without_manual_commands_is_read_from_its_operation() {
    ObjectNode status = ResourceJson.mapper().createObjectNode();
    status.withArray("/operation/commands").add("on n1, which may have older data: drbdadm down a");

    assertThat(
            OperatorCommands.of(ResourceJson.read("status", status, FailoverStatus.class))
                .commands())
        .containsExactly(new ManualCommand("n1", "drbdadm down a"));
  }
}
