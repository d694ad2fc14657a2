package io.siterecovery.sandbox.quickstart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * pgctl's configuration for a quickstart. It is in the state folder, so the user's own is left
 * alone.
 *
 * @param environment the file that points a shell at it
 */
record PgctlSetup(Path environment) {

  static PgctlSetup write(World world, StateFolder state) {
    StringBuilder config =
        new StringBuilder("ONBOARDING_SERVER=" + world.processes().onboardingApi() + "\n");
    for (Role role : Role.values()) {
      config.append("%s_CLUSTER=%s\n".formatted(role.name(), role.cluster()));
      String name = role.cluster() + ".kubeconfig";
      try {
        state.write("pgctl/" + name, Files.readString(state.resolve(name)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    state.write("pgctl/config", config.toString());
    return new PgctlSetup(
        state.write(
            "env",
            "export PATH=%s:$PATH PGCTL_HOME=%s KUBECONFIG=%s\n"
                .formatted(
                    quoted(project().resolve("bin")),
                    quoted(state.resolve("pgctl")),
                    quoted(state.resolve("cluster3.kubeconfig")))));
  }

  /** bin/sandbox passes the project's folder. */
  static Path project() {
    return Path.of(System.getProperty("site-recovery.home", ""));
  }

  void describe(ProgressPrinter progress, String... commands) {
    progress.line("  pgctl        in another terminal, run: . %s", StateFolder.shown(environment));
    for (String command : commands) {
      progress.line("                 pgctl %s", command);
    }
  }

  private static String quoted(Path path) {
    return "'" + path.toAbsolutePath().toString().replace("'", "'\\''") + "'";
  }
}
