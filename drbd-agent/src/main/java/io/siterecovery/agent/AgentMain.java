package io.siterecovery.agent;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The command {@code bin/drbd-agent}. */
public final class AgentMain {

  private static final int DONE = 0;
  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int RELOAD_INTERVAL_SECONDS = 10;

  private final Map<String, String> environment;
  private final PrintStream out;
  private final PrintStream err;

  AgentMain(Map<String, String> environment, PrintStream out, PrintStream err) {
    this.environment = environment;
    this.out = out;
    this.err = err;
  }

  public static void main(String[] arguments) throws InterruptedException {
    PrintStream out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    int code = new AgentMain(System.getenv(), out, System.err).run(List.of(arguments));
    out.flush();
    System.exit(code);
  }

  /**
   * Runs the command.
   *
   * @return the exit code
   */
  int run(List<String> arguments) throws InterruptedException {
    String command = arguments.isEmpty() ? "" : arguments.getFirst();
    List<String> rest = arguments.subList(Math.min(1, arguments.size()), arguments.size());
    if (arguments.contains("--help") || arguments.contains("-h") || command.equals("help")) {
      out.print(help());
      return DONE;
    }
    return switch (command) {
      case "run" -> rest.isEmpty() ? runAgent() : usage("run takes no arguments");
      case "replay" -> rest.isEmpty() ? usage("replay requires at least one file") : replay(rest);
      case "status" -> rest.isEmpty() ? status() : usage("status takes no arguments");
      case "" -> usage("missing command");
      default -> usage("unknown command \"" + command + "\"");
    };
  }

  private int runAgent() throws InterruptedException {
    ReloadingAgent agent;
    try {
      agent = new ReloadingAgent(environment);
    } catch (AgentEnvironment.Refused e) {
      err.println("drbd-agent cannot start: " + e.getMessage());
      return USAGE;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(agent::close, "drbd-agent-shutdown"));
    agent.start();
    CountDownLatch ended = new CountDownLatch(1);
    for (boolean warm = false;
        !ended.await(RELOAD_INTERVAL_SECONDS, TimeUnit.SECONDS);
        warm = true) {
      if (!warm) {
        // Startup creates more garbage than days of normal operation.
        System.gc();
      }
      agent.reload();
    }
    return DONE;
  }

  private int replay(List<String> files) {
    try {
      ReplayCommand.run(files, System.in, out);
      return DONE;
    } catch (ReplayCommand.Unreadable e) {
      err.println("drbd-agent: " + e.getMessage());
      return FAILED;
    }
  }

  private int status() {
    List<String> drbdsetup = AgentEnvironment.drbdsetup(environment);
    return StatusCommand.run(drbdsetup, AgentEnvironment.drbdadm(environment, drbdsetup), out, err);
  }

  private int usage(String fault) {
    err.println("drbd-agent: " + fault);
    err.println("drbd-agent run | replay FILE... | status | --help");
    return USAGE;
  }

  static String help() {
    StringBuilder help = new StringBuilder();
    help.append(
        """
        drbd-agent run              Publish this node's DRBD state to Kafka until stopped.
        drbd-agent replay FILE...   Print the final state of recorded events2 streams as JSON.
                                    Each stream starts from an empty state. Use - for standard input.
        drbd-agent status           Print this node's DRBD state as a table.

        run is configured with these environment variables (status uses DRBDSETUP and DRBDADM):

        """);
    int name = width(Arrays.stream(AgentSetting.values()).map(AgentSetting::name).toList());
    int fallback = width(Arrays.stream(AgentSetting.values()).map(AgentSetting::fallback).toList());
    String line = "  %-" + name + "s  %-" + fallback + "s  %s%n";
    for (AgentSetting setting : AgentSetting.values()) {
      help.append(line.formatted(setting.name(), setting.fallback(), setting.meaning()));
    }
    return help.toString();
  }

  private static int width(List<String> texts) {
    return texts.stream().mapToInt(String::length).max().orElse(1);
  }
}
