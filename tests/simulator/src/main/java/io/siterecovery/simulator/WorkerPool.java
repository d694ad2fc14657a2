package io.siterecovery.simulator;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A pool of worker processes. The outcome of a schedule does not depend on their number. */
public final class WorkerPool implements AutoCloseable {

  /** Exit codes of a JVM that was stopped by Ctrl-C or SIGTERM. */
  private static final List<Integer> STOPPED = List.of(130, 143);

  private static final List<String> OPTIONS =
      List.of(
          "-Xms256m",
          "-Xmn128m",
          "-Xmx512m",
          "-XX:+UseSerialGC",
          "-XX:+UseCompactObjectHeaders",
          "-XX:CICompilerCount=2",
          // The profile is flat: with default inlining, the C2 compiler uses
          // half of a worker's CPU time for minutes.
          "-XX:MaxInlineLevel=5",
          "-XX:FreqInlineSize=80",
          "-XX:InlineSmallCode=700",
          "-XX:LoopOptsCount=5",
          // Saves about 5% in virtual machines. The option is Linux-only, and a
          // warning about it must not be printed between the outcomes.
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "-Xlog:pagesize=off",
          "-XX:+ExitOnOutOfMemoryError",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          // Threads that wait forever, like those of a killed process, can be collected.
          "-Djdk.trackAllThreads=false",
          "-Dlogback.configurationFile=simulation-logback.xml");

  private final List<WorkerProcess> workers = new ArrayList<>();
  private volatile boolean closed;

  private record WorkerProcess(Process process, Writer jobs, BufferedReader outcomes) {}

  /**
   * @param prefix a command that wraps each worker, such as {@code nice}
   */
  public WorkerPool(int size, String... prefix) {
    for (int i = 0; i < size; i++) {
      workers.add(start(List.of(prefix)));
    }
  }

  public int size() {
    return workers.size();
  }

  private static WorkerProcess start(List<String> prefix) {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    String more = System.getenv().getOrDefault("SITE_RECOVERY_JAVA_OPTIONS", "");
    Pattern.compile("\\S+").matcher(more).results().forEach(one -> command.add(one.group()));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(Worker.class.getName());
    try {
      Process process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
      return new WorkerProcess(
          process,
          process.outputWriter(StandardCharsets.UTF_8),
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a worker", e);
    }
  }

  /**
   * Runs jobs in their order, each when a worker is free.
   *
   * @param each called with every outcome, on any thread, one at a time
   * @return false if the workers were stopped before the end
   */
  public boolean run(Iterator<Job> jobs, BiConsumer<Job, Outcome> each) {
    Batch batch = new Batch(jobs, each);
    List<Thread> threads =
        workers.stream()
            .map(worker -> Thread.ofPlatform().start(() -> batch.serve(worker)))
            .toList();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      close();
      return false;
    }
    if (batch.failure != null) {
      throw batch.failure;
    }
    return !batch.stopped;
  }

  @Override
  public void close() {
    closed = true;
    workers.forEach(worker -> worker.process().destroyForcibly());
  }

  private final class Batch {
    private final Iterator<Job> jobs;
    private final BiConsumer<Job, Outcome> each;
    private boolean stopped;
    private @Nullable RuntimeException failure;

    Batch(Iterator<Job> jobs, BiConsumer<Job, Outcome> each) {
      this.jobs = jobs;
      this.each = each;
    }

    void serve(WorkerProcess worker) {
      try {
        Optional<Job> job = next();
        while (job.isPresent()) {
          Optional<Outcome> outcome = done(worker, job.get());
          if (outcome.isEmpty()) {
            break;
          }
          synchronized (this) {
            each.accept(job.get(), outcome.get());
          }
          job = next();
        }
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    private synchronized Optional<Job> next() {
      return failure == null && !stopped && jobs.hasNext()
          ? Optional.of(jobs.next())
          : Optional.empty();
    }

    private synchronized void fail(RuntimeException e) {
      if (failure == null) {
        failure = e;
      }
    }

    private Optional<Outcome> done(WorkerProcess worker, Job job) {
      String line;
      try {
        worker.jobs().write(job.written() + "\n");
        worker.jobs().flush();
        line = worker.outcomes().readLine();
      } catch (IOException e) {
        line = null;
      }
      // A JVM that runs out of memory prints a message between the outcomes.
      if (line != null && line.startsWith("{")) {
        return Optional.of(Outcome.read(line));
      }
      ended(worker, job);
      return Optional.empty();
    }

    private void ended(WorkerProcess worker, Job job) {
      int status = worker.process().onExit().join().exitValue();
      synchronized (this) {
        stopped = true;
      }
      if (!closed && !STOPPED.contains(status)) {
        fail(
            new IllegalStateException(
                "a worker exited with code " + status + " while running " + job.written()));
      }
    }
  }
}
