package io.siterecovery.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the resource usage of a running JVM. */
record JavaProcess(long pid) {

  private static final String TOTAL = "Total ";
  private static final String GAP = "jdk.internal.vm.Filler";

  /** User and system time of all its threads since it started. */
  Duration cpu() {
    return info().totalCpuDuration().orElseThrow();
  }

  /** Bytes of all live objects after a full collection. */
  long heapBytes() {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    ProcessBuilder builder =
        new ProcessBuilder(jcmd.toString(), String.valueOf(pid), "GC.class_histogram")
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    try {
      Process process = builder.start();
      String all = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      long gaps =
          all.lines().filter(line -> line.contains(GAP)).mapToLong(JavaProcess::bytes).sum();
      return all.lines()
              .filter(line -> line.startsWith(TOTAL))
              .mapToLong(JavaProcess::bytes)
              .findFirst()
              .orElseThrow(() -> new IllegalStateException(all))
          - gaps;
    } catch (IOException e) {
      throw new IllegalStateException("failed to run jcmd", e);
    }
  }

  /** The third column of a class histogram. */
  private static long bytes(String line) {
    return Long.parseLong(line.strip().split("\\s+", -1)[2]);
  }

  private ProcessHandle.Info info() {
    return ProcessHandle.of(pid).orElseThrow().info();
  }
}
