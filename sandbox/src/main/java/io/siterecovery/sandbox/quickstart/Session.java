package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.lab.LabFailure;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;

/**
 * Starts a world for a command, runs a demonstration in it, and stops everything at the end or on
 * Ctrl-C.
 *
 * @param program how error messages name the command
 */
record Session(String program, QuickstartOptions options, TenantLayout tenants) {

  interface Script {
    /** Whether it succeeded. */
    boolean run(World world, StateFolder state, CleanupStack cleanup, ProgressPrinter progress);
  }

  /** Returns the exit code. */
  int run(Script script) {
    ProgressPrinter progress = new ProgressPrinter(System.out);
    CleanupStack cleanup = new CleanupStack();
    Runtime.getRuntime().addShutdownHook(new Thread(cleanup::close, "stop"));
    try {
      boolean completed = run(script, progress, cleanup);
      if (!options.exit()) {
        progress.line("Ctrl-C stops everything.");
        new CountDownLatch(1).await();
      }
      return completed ? 0 : 1;
    } catch (QuickstartFailure | LabFailure e) {
      if (!cleanup.isClosed()) {
        System.err.println(program + ": " + e.getMessage());
      }
      return 1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    } finally {
      cleanup.close();
    }
  }

  private boolean run(Script script, ProgressPrinter progress, CleanupStack cleanup) {
    StateFolder state = cleanup.hold(StateFolder.take(options.state()));
    // The setting is read when the first logger is created, so nothing may log before.
    System.setProperty("site-recovery.log", state.resolve("sandbox.log").toString());
    try {
      World world =
          World.start(
              options,
              Replicas.DEFAULT,
              tenants.withAgentActions(),
              state,
              cleanup,
              progress,
              home());
      return script.run(world, state, cleanup, progress);
    } catch (QuickstartFailure | LabFailure e) {
      throw e;
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(Session.class).atError().setCause(e).log("quickstart failed");
      throw new QuickstartFailure(
          "%s (see %s for details)".formatted(e, state.resolve("sandbox.log")), e);
    }
  }

  /** The project's folder, from the launcher. */
  private static Path home() {
    return Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
  }
}
