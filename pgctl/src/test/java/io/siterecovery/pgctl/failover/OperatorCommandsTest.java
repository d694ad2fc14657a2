package io.siterecovery.pgctl.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ManualCommand;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperatorCommandsTest {

    @Test
    void there_is_one_line_for_each_node_whatever_the_number_of_failovers() {
        List<ManualCommand> commands =
                Stream.of(
                                "on n2: drbdadm secondary a",
                                "on n1, which has older data: drbdadm down a",
                                "on n2: drbdadm connect b:n1",
                                "on n2: drbdadm secondary a")
                        .map(ManualCommand::ofEntry)
                        .toList();
        assertThat(new OperatorCommands(commands).lines())
                .containsExactly(
                        "on n1:  drbdadm down a",
                        "on n2:  drbdadm secondary a; drbdadm connect b:n1");
    }
}
