package io.siterecovery.pgctl;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Printable;
import io.siterecovery.pgctl.output.Terminal;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code bin/pgctl}: the command line of Site Recovery. */
public final class Pgctl implements CommandSyntax.Command {

    /** The command was refused or failed, and nothing was changed. */
    static final int FAILED = 1;

    static final String VERSION = "pgctl 0.1";

    /**
     * The commands in the order of the help page. Each is built only when it is needed, because
     * that takes time.
     */
    private static final Map<String, Supplier<CommandSyntax.Command>> COMMANDS = commands();

    private final Set<String> commands;

    private Pgctl(Set<String> commands) {
        this.commands = commands;
    }

    private static Map<String, Supplier<CommandSyntax.Command>> commands() {
        Map<String, Supplier<CommandSyntax.Command>> all = new LinkedHashMap<>();
        all.put("status", StatusCommand::new);
        all.put("failover", FailoverCommand::new);
        all.put("failback", FailbackCommand::new);
        all.put("force-start", ForceStartCommand::new);
        all.put("unfreeze", UnfreezeCommand::new);
        all.put("reprotect", ReprotectCommand::new);
        all.put("watch", WatchCommand::new);
        all.put("cancel", CancelCommand::new);
        all.put("explain", ExplainCommand::new);
        all.put("get", GetCommand::new);
        all.put("list", GetCommand::listing);
        all.put("validate", ValidateCommand::new);
        all.put("create", CreateCommand::new);
        all.put("sync", SyncCommand::new);
        all.put("init", InitCommand::new);
        all.put("config", ConfigCommand::new);
        all.put("deployment", DeploymentCommand::new);
        all.put("kubeconfig", KubeconfigCommand::new);
        all.put("completion", CompletionCommand::new);
        all.put("test", TestCommand::new);
        all.put("protect", ProtectCommand::new);
        return all;
    }

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                "Shows, checks and moves groups of VMs between two clusters.",
                "In an emergency, type: pgctl status");
        commands.forEach(
                name -> syntax.subcommand(name, Objects.requireNonNull(COMMANDS.get(name)).get()));
    }

    @Override
    public Integer call() {
        throw new UsageError("say what to do; in an emergency: pgctl status");
    }

    /** The parser of all commands. */
    static CommandLine parser() {
        return parser(COMMANDS.keySet());
    }

    private static CommandLine parser(Set<String> commands) {
        // Picocli would otherwise load classes of java.time, which no option needs.
        System.setProperty("picocli.converters.excludes", "java[.](time|sql)[.].*");
        return CommandSyntax.parser("pgctl", new Pgctl(commands))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(GroupKind.class, new GroupKind.Reader())
                .registerConverter(OutputFormat.class, Pgctl::form)
                .registerConverter(DeploymentCommand.Place.class, DeploymentCommand.Place::read)
                .setParameterExceptionHandler(Pgctl::misused)
                .setExecutionExceptionHandler(
                        (e, at, _) ->
                                switch (e) {
                                    case Failure failure -> failed(at.getErr(), failure);
                                    case UsageError misuse ->
                                            misused(
                                                    new ParameterException(
                                                            at, misuse.getMessage()));
                                    default -> throw e;
                                });
    }

    private static int failed(PrintWriter errors, Failure failure) {
        errors.println("pgctl: " + Printable.message(failure.sentence()));
        errors.flush();
        return FAILED;
    }

    /**
     * Prints one sentence and a reference to the help page. The complete usage would hide the
     * sentence.
     */
    private static int misused(ParameterException e, String... arguments) {
        PrintWriter errors = e.getCommandLine().getErr();
        errors.println("pgctl: " + Printable.message(sentence(e)));
        if (e instanceof UnmatchedArgumentException unknown
                && !unknown.getSuggestions().isEmpty()) {
            errors.println("Did you mean: " + String.join(" or ", unknown.getSuggestions()) + "?");
        }
        errors.println("See: " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        errors.flush();
        return e.getCommandLine().getCommandSpec().exitCodeOnInvalidInput();
    }

    private static String sentence(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException words) || words.isUnknownOption()) {
            return String.valueOf(e.getMessage());
        }
        String first = words.getUnmatched().getFirst();
        return e.getCommandLine().getParent() == null
                ? "there is no command " + first
                : "one word too many: " + first;
    }

    private static OutputFormat form(String word) {
        try {
            return OutputFormat.read(word);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "expected json, yaml, wide, name or jsonpath=<template>, not " + word);
        }
    }

    public static void main(String... arguments) {
        if (arguments.length > 0 && arguments[0].equals(Completion.ASKED)) {
            Completion.complete(Arrays.asList(arguments).subList(1, arguments.length));
            return;
        }
        String first = arguments.length > 0 ? arguments[0] : "";
        if (first.equals("--version") || first.equals("-V")) {
            Terminal.ofProcess().say(VERSION);
            return;
        }
        System.exit(
                parser(COMMANDS.containsKey(first) ? Set.of(first) : COMMANDS.keySet())
                        .execute(arguments));
    }
}
