package io.siterecovery.pgctl;

import io.siterecovery.model.Release;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.GroupKind;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.config.ConfigCommand;
import io.siterecovery.pgctl.config.InitCommand;
import io.siterecovery.pgctl.config.VersionCommand;
import io.siterecovery.pgctl.deployment.DeploymentCommand;
import io.siterecovery.pgctl.deployment.KubeconfigCommand;
import io.siterecovery.pgctl.failover.CancelCommand;
import io.siterecovery.pgctl.failover.FailbackCommand;
import io.siterecovery.pgctl.failover.FailoverCommand;
import io.siterecovery.pgctl.failover.ReprotectCommand;
import io.siterecovery.pgctl.failover.WatchCommand;
import io.siterecovery.pgctl.forcestart.ForceStartCommand;
import io.siterecovery.pgctl.forcestart.UnfreezeCommand;
import io.siterecovery.pgctl.get.DescribeCommand;
import io.siterecovery.pgctl.get.GetCommand;
import io.siterecovery.pgctl.group.AddCommand;
import io.siterecovery.pgctl.group.CreateCommand;
import io.siterecovery.pgctl.group.DeleteCommand;
import io.siterecovery.pgctl.group.ProtectCommand;
import io.siterecovery.pgctl.group.RemoveCommand;
import io.siterecovery.pgctl.group.SyncCommand;
import io.siterecovery.pgctl.group.ValidateCommand;
import io.siterecovery.pgctl.node.NodeCommand;
import io.siterecovery.pgctl.output.JsonPath;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Printable;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.plan.PlanCommand;
import io.siterecovery.pgctl.release.ReleaseCommand;
import io.siterecovery.pgctl.restore.RestoreCommand;
import io.siterecovery.pgctl.status.ExplainCommand;
import io.siterecovery.pgctl.status.ShowStatusCommand;
import io.siterecovery.pgctl.testfailover.TestCommand;
import io.siterecovery.pgctl.testfailover.TestReportCommand;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code bin/pgctl}: the command-line client of Site Recovery. */
@Command(
    name = "pgctl",
    description = {
      "Protect groups of VMs and fail them over between two clusters.",
      "In an emergency, start with: pgctl status"
    },
    versionProvider = Pgctl.Version.class,
    mixinStandardHelpOptions = true,
    sortOptions = false,
    resourceBundle = "io.siterecovery.pgctl.help",
    scope = ScopeType.INHERIT)
public final class Pgctl implements Callable<Integer> {

  static final String VERSION = "pgctl " + Release.VERSION;

  /** Answers {@code --version}. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {VERSION};
    }
  }

  /** The commands in help page order. Each is created on demand to keep startup fast. */
  private static final Map<String, Supplier<Callable<Integer>>> COMMANDS = commands();

  private Pgctl() {}

  private static Map<String, Supplier<Callable<Integer>>> commands() {
    Map<String, Supplier<Callable<Integer>>> all = new LinkedHashMap<>();
    all.put("status", ShowStatusCommand::new);
    all.put("failover", FailoverCommand::new);
    all.put("failback", FailbackCommand::new);
    all.put("node", NodeCommand::new);
    all.put("restore", RestoreCommand::new);
    all.put("plan", PlanCommand::new);
    all.put("force-start", ForceStartCommand::new);
    all.put("unfreeze", UnfreezeCommand::new);
    all.put("release", ReleaseCommand::new);
    all.put("reprotect", ReprotectCommand::new);
    all.put("watch", WatchCommand::new);
    all.put("cancel", CancelCommand::new);
    all.put("explain", ExplainCommand::new);
    all.put("get", GetCommand::new);
    all.put("list", GetCommand.Listing::new);
    all.put("describe", DescribeCommand::new);
    all.put("validate", ValidateCommand::new);
    all.put("create", CreateCommand::new);
    all.put("add", AddCommand::new);
    all.put("remove", RemoveCommand::new);
    all.put("delete", DeleteCommand::new);
    all.put("sync", SyncCommand::new);
    all.put("init", InitCommand::new);
    all.put("config", ConfigCommand::new);
    all.put("deployment", DeploymentCommand::new);
    all.put("kubeconfig", KubeconfigCommand::new);
    all.put("completion", CompletionCommand::new);
    all.put("test", TestCommand::new);
    all.put("test-report", TestReportCommand::new);
    all.put("protect", ProtectCommand::new);
    all.put("version", VersionCommand::new);
    return all;
  }

  @Override
  public Integer call() {
    throw new UsageError("a command is required. In an emergency, start with: pgctl status");
  }

  /** Returns a parser that knows every command. */
  static CommandLine parser() {
    return parser(COMMANDS.keySet());
  }

  private static CommandLine parser(Set<String> commands) {
    CommandLine parser = new CommandLine(new Pgctl());
    commands.forEach(
        name -> parser.addSubcommand(name, Objects.requireNonNull(COMMANDS.get(name)).get()));
    return withConverters(parser)
        .setParameterExceptionHandler(Pgctl::misused)
        .setExecutionExceptionHandler((e, at, _) ->
            switch (e) {
              case Failure failure -> failed(at.getErr(), failure.sentence());
              case JsonPath.Unsupported path ->
                  failed(at.getErr(), String.valueOf(path.getMessage()));
              case UsageError misuse -> misused(new ParameterException(at, misuse.getMessage()));
              default -> throw e;
            });
  }

  static CommandLine withConverters(CommandLine parser) {
    return parser
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(GroupKind.class, new GroupKind.Reader())
        .registerConverter(OutputFormat.class, Pgctl::format)
        .registerConverter(
            DeploymentCommand.ClusterArgument.class, DeploymentCommand.ClusterArgument::read);
  }

  private static int failed(PrintWriter errors, String sentence) {
    errors.println("pgctl: " + Printable.message(sentence));
    errors.flush();
    return ExitCodes.FAILED;
  }

  /** Prints the error and points to the help page. The full usage text would bury the error. */
  private static int misused(ParameterException e, String... arguments) {
    PrintWriter errors = e.getCommandLine().getErr();
    errors.println("pgctl: " + Printable.message(sentence(e)));
    if (e instanceof UnmatchedArgumentException unknown && !unknown.getSuggestions().isEmpty()) {
      errors.println("Did you mean: " + String.join(" or ", unknown.getSuggestions()) + "?");
    }
    errors.println(
        "Run '" + e.getCommandLine().getCommandSpec().qualifiedName() + " --help' for usage.");
    errors.flush();
    return e.getCommandLine().getCommandSpec().exitCodeOnInvalidInput();
  }

  private static String sentence(ParameterException e) {
    if (!(e instanceof UnmatchedArgumentException unmatched) || unmatched.isUnknownOption()) {
      return String.valueOf(e.getMessage());
    }
    String first = Failure.quoted(unmatched.getUnmatched().getFirst());
    CommandLine command = e.getCommandLine();
    if (command.getSubcommands().isEmpty()) {
      return "unexpected argument " + first;
    }
    return (command.getParent() == null ? "unknown command " : "unknown subcommand ") + first;
  }

  private static OutputFormat format(String value) {
    try {
      return OutputFormat.read(value);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(
          "expected json, yaml, wide, name or jsonpath=<template>, but got "
              + Failure.quoted(value));
    }
  }

  public static void main(String... arguments) {
    System.exit(run(arguments));
  }

  static int run(String... arguments) {
    // fabric8 logs through SLF4J, which prints a warning if it has no provider.
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    if (arguments.length > 0 && arguments[0].equals(Completion.COMMAND)) {
      Completion.complete(Arrays.asList(arguments).subList(1, arguments.length));
      return 0;
    }
    String first = arguments.length > 0 ? arguments[0] : "";
    if (first.equals("--version") || first.equals("-V")) {
      Terminal.ofProcess().println(VERSION);
      return 0;
    }
    return parser(COMMANDS.containsKey(first) ? Set.of(first) : COMMANDS.keySet())
        .execute(arguments);
  }
}
