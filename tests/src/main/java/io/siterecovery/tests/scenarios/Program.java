package io.siterecovery.tests.scenarios;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs a program without input, and ends it at the time limit. */
final class Program {

    record Result(int code, String output) {}

    private Program() {}

    static Result run(List<String> command, Map<String, String> environment) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            var _ =
                    process.onExit()
                            .orTimeout(Testbed.LIMIT.toSeconds(), TimeUnit.SECONDS)
                            .whenComplete((_, _) -> process.toHandle().destroyForcibly());
            process.getOutputStream().close();
            byte[] output = process.getInputStream().readAllBytes();
            return new Result(
                    process.onExit().join().exitValue(),
                    new String(output, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
