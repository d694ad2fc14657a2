package io.siterecovery.operator;

import io.siterecovery.operator.NodeCommands.Result;
import io.siterecovery.operator.core.NodeStep;
import io.siterecovery.operator.core.Replica;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs commands on the node, and words their failures for a status. */
record Shell(NodeCommands node) {

  /** A command failed. The message never has its arguments, which may include the secret. */
  static final class Failure extends RuntimeException {
    private final String text;

    Failure(String text) {
      super(text);
      this.text = text;
    }

    String text() {
      return text;
    }
  }

  /** The kernel's resources, by name. */
  Map<String, Replica> replicas() {
    String purpose = "read DRBD's state; check that the node has loaded the DRBD 9 module";
    return Replica.parse(output(purpose, Replica.DUMP) + "\n")
        .orElseThrow(() ->
            new Failure(
                "cannot read DRBD's state: the output of drbdsetup events2" + " is incomplete"));
  }

  void perform(NodeStep.Run step) {
    step.commands().forEach(command -> output(step.purpose(), command));
  }

  /** The output of a command that has to succeed. */
  String output(String purpose, List<String> command) {
    Result result = run(purpose, command);
    if (result.exitCode() != 0) {
      throw failure(purpose, command, result);
    }
    return result.output().strip();
  }

  Result run(String purpose, List<String> command) {
    try {
      return node.run(command);
    } catch (IOException e) {
      throw new Failure("cannot %s: %s".formatted(purpose, e.getMessage()));
    }
  }

  static Failure failure(String purpose, List<String> command, Result result) {
    return new Failure(
        "cannot %s: %s exited with %d: %s"
            .formatted(
                purpose,
                command.getFirst(),
                result.exitCode(),
                result.errors().lines().map(String::strip).collect(Collectors.joining(" "))));
  }
}
