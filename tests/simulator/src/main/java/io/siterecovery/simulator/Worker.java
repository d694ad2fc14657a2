package io.siterecovery.simulator;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A process that runs schedules sequentially, reading one job and writing one outcome per line. Two
 * schedules in one JVM would share its locks, and the seed does not determine the order of waiting
 * threads. The process exits when its input closes, even in the middle of a schedule.
 */
final class Worker {

  private static final int ORPHANED = 3;

  private Worker() {}

  public static void main(String[] arguments) throws InterruptedException {
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    // Other output must not appear between the outcomes.
    System.setOut(System.err);
    BlockingQueue<String> jobs = new LinkedBlockingQueue<>();
    Thread.ofPlatform().daemon().name("jobs").start(() -> read(jobs));
    while (true) {
      out.print(Job.read(jobs.take()).run().written() + "\n");
      out.flush();
    }
  }

  private static void read(BlockingQueue<String> jobs) {
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      String line = in.readLine();
      while (line != null) {
        jobs.add(line);
        line = in.readLine();
      }
    } catch (IOException e) {
      // Equivalent to the end of the input.
    }
    Runtime.getRuntime().halt(ORPHANED);
  }
}
