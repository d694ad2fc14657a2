package io.siterecovery.tests.bench;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A benchmark that no longer exists. It accepts its released options and names its replacement. */
final class RetiredBench implements Runnable {

  /** The description of a released option that no longer has an effect. */
  static final String IGNORED = "retired, ignored";

  static final String ISOLATION =
      "Retired. bin/bench tenants measures many deployments in one instance, and bin/bench"
          + " storm measures deployments that fail over at the same time.";

  private final String message;

  private RetiredBench(String message) {
    this.message = message;
  }

  static CommandLine groups() {
    return command(
        "groups",
        "Retired. bin/bench tenants measures the heap and the idle CPU time of many groups.",
        "--alone",
        "--changes --groups --idle --vms --warm-up");
  }

  static CommandLine isolation() {
    return command(
        "isolation",
        ISOLATION,
        "--no-hang",
        "--failovers --load-warm-up --moves --poison --rounds --seconds --vm-events --warm-up");
  }

  private static CommandLine command(String name, String message, String flag, String numbers) {
    CommandSpec spec =
        CommandSpec.wrapWithoutInspection(new RetiredBench(message))
            .name(name)
            .mixinStandardHelpOptions(true)
            .addOption(OptionSpec.builder(flag).description(IGNORED).build());
    for (String option : numbers.split(" ", -1)) {
      spec.addOption(
          OptionSpec.builder(option).type(int.class).paramLabel("N").description(IGNORED).build());
    }
    spec.usageMessage().description(message);
    return new CommandLine(spec);
  }

  @Override
  public void run() {
    System.out.println(message);
  }
}
