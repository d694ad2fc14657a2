package io.siterecovery.pgctl;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Declares the options and parameters of a command, in the order of its help page. Picocli's
 * annotations do the same, but reading them takes longer than reading the arguments.
 */
final class CommandSyntax {

    /** A command, which declares what it takes before it is called. */
    interface Command extends Callable<Integer> {
        void declare(CommandSyntax syntax);
    }

    private final CommandSpec spec;

    private CommandSyntax(String name, Command verb) {
        spec = CommandSpec.wrapWithoutInspection(verb).name(name).version(Pgctl.VERSION);
        spec.usageMessage().sortOptions(false);
    }

    /** The parser of a command. */
    static CommandLine parser(String name, Command verb) {
        CommandSyntax syntax = new CommandSyntax(name, verb);
        verb.declare(syntax);
        syntax.spec.addOption(
                help("-h", "--help", "Show this help message and exit.").usageHelp(true).build());
        syntax.spec.addOption(
                help("-V", "--version", "Print version information and exit.")
                        .versionHelp(true)
                        .build());
        return new CommandLine(syntax.spec);
    }

    private static OptionSpec.Builder help(String brief, String name, String description) {
        return OptionSpec.builder(brief, name).type(boolean.class).description(description);
    }

    CommandSyntax about(String... description) {
        spec.usageMessage().description(description);
        return this;
    }

    /** Lists the exit codes besides success and failure. */
    CommandSyntax exitCodes(String... codesAndMeanings) {
        spec.usageMessage()
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(UsageMessageSpec.keyValuesMap(codesAndMeanings));
        return this;
    }

    CommandSyntax subcommand(String name, Command verb) {
        spec.addSubcommand(name, parser(name, verb));
        return this;
    }

    CommandSyntax flag(String names, String description, Consumer<Boolean> field) {
        return option(names, "", description, boolean.class, field);
    }

    /**
     * For a command that asks nothing: accepts the flags that scripts append to every command that
     * {@code pgctl status} prints.
     */
    CommandSyntax ignoringConsent() {
        spec.addOption(OptionSpec.builder("-y", "--yes").type(boolean.class).hidden(true).build());
        spec.addOption(
                OptionSpec.builder("--accept-loss").type(boolean.class).hidden(true).build());
        return this;
    }

    CommandSyntax text(String names, String label, String description, Consumer<String> field) {
        return option(names, label, description, String.class, field);
    }

    /**
     * Declares an option.
     *
     * @param names as on the help page: {@code "-n, --namespace"}
     * @param label of its value
     * @param field is told the value if the option is given
     */
    <T> CommandSyntax option(
            String names, String label, String description, Class<T> type, Consumer<T> field) {
        spec.addOption(named(names, label, description, type, field).build());
        return this;
    }

    /** An option that must be given. An array takes one value each time that it is given. */
    <T> CommandSyntax required(
            String names, String label, String description, Class<T> type, Consumer<T> field) {
        spec.addOption(named(names, label, description, type, field).required(true).build());
        return this;
    }

    /** An option with several values, separated by commas. */
    CommandSyntax list(
            String names, String label, String description, Consumer<List<String>> field) {
        spec.addOption(
                named(names, label, description, String[].class, all -> field.accept(List.of(all)))
                        .splitRegex(",")
                        .build());
        return this;
    }

    CommandSyntax timeout(String description, Consumer<Integer> field) {
        return option("--timeout", "SECONDS", description, Integer.class, field);
    }

    /** A parameter without a name, which must be given. */
    CommandSyntax parameter(String label, String description, Consumer<String> field) {
        return parameter(label, description, "1", String.class, field);
    }

    CommandSyntax optional(String label, String description, Consumer<String> field) {
        return parameter(label, description, "0..1", String.class, field);
    }

    /**
     * Declares a parameter without a name. They are taken in the order in which they are declared.
     *
     * @param arity {@code "1"} or {@code "0..1"}
     */
    <T> CommandSyntax parameter(
            String label, String description, String arity, Class<T> type, Consumer<T> field) {
        int place = spec.positionalParameters().size();
        spec.addPositional(
                position(type, new Value<>(field))
                        .index("" + place)
                        .arity(arity)
                        .required(arity.equals("1"))
                        .paramLabel(label)
                        .description(description)
                        .build());
        return this;
    }

    private static PositionalParamSpec.Builder position(Class<?> type, Value<?> value) {
        return PositionalParamSpec.builder().type(type).getter(value).setter(value);
    }

    private static <T> OptionSpec.Builder named(
            String names, String label, String description, Class<T> type, Consumer<T> field) {
        Value<T> value = new Value<>(field);
        OptionSpec.Builder option =
                OptionSpec.builder(names.split(", ", -1))
                        .type(type)
                        .description(description)
                        .getter(value)
                        .setter(value);
        return label.isEmpty() ? option : option.paramLabel(label);
    }

    /** Holds a value while picocli reads the arguments. Then the command's field gets it. */
    private static final class Value<T> implements IGetter, ISetter {

        private final Consumer<T> field;
        private @Nullable Object value;

        Value(Consumer<T> field) {
            this.field = field;
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Picocli's signature.
        public <V> @Nullable V get() {
            return (V) value;
        }

        /** Picocli clears all values first. The field keeps its default in that case. */
        @Override
        @SuppressWarnings("unchecked")
        public <V> @Nullable V set(@Nullable V next) {
            V before = (V) value;
            value = next;
            if (next != null) {
                field.accept((T) next);
            }
            return before;
        }
    }
}
