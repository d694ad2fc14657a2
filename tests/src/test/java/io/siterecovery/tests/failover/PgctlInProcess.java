package io.siterecovery.tests.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.pgctl.Pgctl;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * pgctl in the test's JVM, for tests with hundreds of commands. Most of the CPU time of a pgctl
 * process goes into starting it.
 *
 * @param home pgctl's configuration directory
 */
record PgctlInProcess(Path home) {

  /** Runs a command line, without the name of the program. */
  Kubectl.Answer run(String words) {
    String[] arguments = words.split(" ", -1);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, UTF_8);
    PrintWriter writer = new PrintWriter(out, true, UTF_8);
    int code =
        parser(arguments[0])
            .setOut(writer)
            .setErr(writer)
            .setExecutionStrategy(parsed -> {
              connect(parsed.asCommandLineList().getLast(), Terminal.plain(out, out));
              return new CommandLine.RunLast().execute(parsed);
            })
            .execute(arguments);
    return new Kubectl.Answer(code, text.toString(UTF_8));
  }

  private static CommandLine parser(String command) {
    try {
      Method parser = Pgctl.class.getDeclaredMethod("parser", Set.class);
      parser.setAccessible(true);
      return (CommandLine) parser.invoke(null, Set.of(command));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("pgctl has changed", e);
    }
  }

  /** Refuses a command that it cannot redirect, because that would use the user's own clusters. */
  private void connect(CommandLine command, Terminal terminal) {
    Connection connection =
        connections(command.getCommandSpec())
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("run this command as a process"));
    set(connection, "home", home);
    set(connection, "terminal", terminal);
  }

  private static Stream<Connection> connections(CommandSpec command) {
    return command.userObject() instanceof Connection connection
        ? Stream.of(connection)
        : command.mixins().values().stream().flatMap(PgctlInProcess::connections);
  }

  private static void set(Connection connection, String name, Object value) {
    try {
      Field field = Connection.class.getDeclaredField(name);
      field.setAccessible(true);
      field.set(connection, value);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("pgctl has changed", e);
    }
  }
}
