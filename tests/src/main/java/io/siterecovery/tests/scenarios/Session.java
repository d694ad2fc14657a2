package io.siterecovery.tests.scenarios;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;

/** What all parts of one invocation share: its transcript, its time limits, and Ctrl-C. */
final class Session implements AutoCloseable {

  /**
   * @param limit for each wait. It only ends failures, so it is generous
   * @param frozenAfter a guest that has no write acknowledged for this long is frozen
   */
  record Pace(Duration limit, Duration poll, Duration frozenAfter) {}

  /** Ends a trial after Ctrl-C. */
  static final class Interrupted extends RuntimeException {
    Interrupted() {
      super("interrupted");
    }
  }

  private static final DateTimeFormatter PRECISE = DateTimeFormatter.ofPattern("HH:mm:ss.SSS ");
  private static final DateTimeFormatter BRIEF = DateTimeFormatter.ofPattern("HH:mm:ss ");

  private final Path home;
  private final Path folder;
  private final Pace pace;
  private final boolean showsProgress;
  private final PrintStream transcript;
  private volatile boolean interrupted;

  /**
   * @param home the project's folder, built
   * @param folder an empty one, for the transcript and all state
   * @param showsProgress also prints the transcript
   */
  Session(Path home, Path folder, Pace pace, boolean showsProgress) {
    this.home = home;
    this.folder = folder;
    this.pace = pace;
    this.showsProgress = showsProgress;
    try {
      transcript =
          new PrintStream(
              Files.newOutputStream(folder.resolve("transcript.log")),
              true,
              StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path home() {
    return home;
  }

  Path folder() {
    return folder;
  }

  Pace pace() {
    return pace;
  }

  /** Adds a line to the transcript. */
  void log(String text) {
    LocalTime now = LocalTime.now(ZoneOffset.UTC);
    transcript.println(PRECISE.format(now) + text);
    if (showsProgress) {
      System.out.println(BRIEF.format(now) + text);
    }
  }

  /** Prints a result, and adds it to the transcript. */
  void print(String text) {
    transcript.println(text);
    System.out.println(text);
  }

  /** Returns false if the condition does not hold at the limit. Ctrl-C does not end the wait. */
  boolean holdsWithin(Duration limit, Callable<Boolean> condition) {
    try {
      await()
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .pollDelay(Duration.ZERO)
          .pollInterval(pace.poll())
          .atMost(limit)
          .until(condition);
      return true;
    } catch (ConditionTimeoutException _) {
      return false;
    }
  }

  /** Lets the present state last. No condition could end that earlier. */
  void last(Duration length) {
    new CompletableFuture<Duration>()
        .completeOnTimeout(length, length.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Makes the running trial end at its next step. Any thread may call this. */
  void interrupt() {
    interrupted = true;
  }

  boolean isInterrupted() {
    return interrupted;
  }

  void endIfInterrupted() {
    if (interrupted) {
      throw new Interrupted();
    }
  }

  @Override
  public void close() {
    transcript.close();
  }
}
