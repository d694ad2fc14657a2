package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.tests.scenarios.ClusterFile.Command;
import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the user's commands. Names reach them only through the environment, so that no name can
 * change what the shell runs.
 */
record Commands(ClusterFile file, Session session) {

  /** Ctrl-C reaches all processes of the terminal, and must not leave a site half on. */
  private static final String IGNORE_CTRL_C = "trap '' INT; ";

  /** Why the fault cannot be injected; empty if it can. */
  static Optional<String> whyNot(ClusterFile file, Fault fault) {
    Optional<Command> needed = command(fault, true);
    if (needed.isEmpty()) {
      return Optional.of("it needs the sandbox");
    }
    return needed
        .filter(command -> !file.commands().containsKey(command))
        .map(command -> "the file has no commands." + command.field());
  }

  private static Optional<Command> command(Fault fault, boolean inject) {
    return switch (fault) {
      case Fault.LinkCut _ -> Optional.of(inject ? Command.CUT_LINK : Command.RESTORE_LINK);
      case Fault.SitePower _ -> Optional.of(inject ? Command.SITE_OFF : Command.SITE_ON);
      case Fault.NodePower _ -> Optional.of(inject ? Command.NODE_OFF : Command.NODE_ON);
      case Fault.Isolation _ -> Optional.of(inject ? Command.ISOLATE_SITE : Command.RECONNECT_SITE);
      case Fault.NodeCut _, Fault.AgentStop _ -> Optional.empty();
    };
  }

  /**
   * @param inject false to repair the fault
   * @throws Failure if the command fails
   */
  void run(Fault fault, boolean inject, Clusters clusters) {
    Command command = command(fault, inject).orElseThrow();
    Map<String, String> variables =
        switch (fault) {
          case Fault.SitePower(var site) -> Map.of("CLUSTER", clusters.name(site));
          case Fault.NodePower(var site, var node) ->
              Map.of("CLUSTER", clusters.name(site), "NODE", node);
          case Fault.Isolation(var site) -> Map.of("CLUSTER", clusters.name(site));
          case Fault.LinkCut _, Fault.NodeCut _, Fault.AgentStop _ -> Map.of();
        };
    Optional<String> failure = run(command, variables);
    if (failure.isPresent()) {
      throw new Failure(Failure.Kind.REFUSED, failure.get());
    }
  }

  boolean comparesReplicas() {
    return file.commands().containsKey(Command.COMPARE_REPLICAS);
  }

  /** Empty if the replicas of the VM's disks are equal. */
  Optional<String> compareReplicas(String cluster, TestVm vm) {
    return run(
        Command.COMPARE_REPLICAS,
        Map.of(
            "CLUSTER",
            cluster,
            "NAMESPACE",
            file.namespace(),
            "VM",
            vm.name(),
            "PVCS",
            String.join(" ", vm.claims())));
  }

  /** Empty if the command succeeds. */
  private Optional<String> run(Command command, Map<String, String> variables) {
    session.log("$ commands.%s %s".formatted(command.field(), variables));
    Program.Result result =
        Program.run(
            shell(command, variables).redirectErrorStream(true),
            file.limit(),
            () -> false,
            line -> session.log("  | " + line));
    String last = result.output().lines().reduce("no output", (_, line) -> line);
    return result.code() == 0
        ? Optional.empty()
        : Optional.of(
            "commands.%s ended with %d: %s".formatted(command.field(), result.code(), last));
  }

  boolean hasDrbdStatus() {
    return file.commands().containsKey(Command.DRBD_STATUS);
  }

  /** The output of {@code drbdsetup status --json}; empty if the command fails. */
  Optional<String> drbdStatus(String cluster, String node) {
    ProcessBuilder shell =
        shell(Command.DRBD_STATUS, Map.of("CLUSTER", cluster, "NODE", node))
            .redirectError(Redirect.appendTo(drbdErrors()));
    return Optional.of(Program.run(shell, file.limit(), session::isInterrupted, _ -> {}))
        .filter(result -> result.code() == 0)
        .map(Program.Result::output);
  }

  File drbdErrors() {
    return session.folder().resolve("drbd-status.log").toFile();
  }

  private ProcessBuilder shell(Command command, Map<String, String> variables) {
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-ec", IGNORE_CTRL_C + file.commands().get(command))
            .directory(file.folder().toFile());
    shell.environment().putAll(variables);
    return shell;
  }
}
