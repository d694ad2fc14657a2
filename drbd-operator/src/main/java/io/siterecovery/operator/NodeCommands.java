package io.siterecovery.operator;

import java.io.IOException;
import java.util.List;

/** Runs programs on one node. It is the operator's only access to that node. */
public interface NodeCommands {

  /** The exit code and output of a program that has ended. */
  record Result(int exitCode, String output, String errors) {}

  /**
   * Runs a program without a shell and without input, and waits for it.
   *
   * @throws IOException if the program could not start, or did not end within the time limit
   */
  Result run(List<String> command) throws IOException;
}
