package io.siterecovery.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Runs programs in the operator's own container.
 *
 * @param limit after which a program is killed
 */
record LocalCommands(Duration limit) implements NodeCommands {

  /** Far more than drbdsetup prints for a thousand resources. */
  private static final int MAX_BYTES = 16 << 20;

  @Override
  public Result run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    try {
      process.getOutputStream().close();
      Future<String> output = read(process.getInputStream());
      Future<String> errors = read(process.getErrorStream());
      if (!process.waitFor(limit)) {
        throw new IOException(
            "%s did not end within %d s".formatted(command.getFirst(), limit.toSeconds()));
      }
      return new Result(process.exitValue(), output.get(), errors.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the operator is stopping");
    } catch (ExecutionException e) {
      throw new IOException("cannot read the output of " + command.getFirst(), e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static Future<String> read(InputStream stream) {
    FutureTask<String> text =
        new FutureTask<>(() -> {
          try (stream) {
            return new String(stream.readNBytes(MAX_BYTES), UTF_8);
          }
        });
    Thread.ofPlatform().daemon().start(text);
    return text;
  }
}
