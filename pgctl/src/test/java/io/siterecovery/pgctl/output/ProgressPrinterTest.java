package io.siterecovery.pgctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressPrinterTest {

  @Test
  void an_event_is_printed_once_and_a_phase_whenever_it_changes() {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);

    try (ProgressPrinter printer = new ProgressPrinter(Terminal.plain(stream, stream))) {
      printer.phase(null, null);
      for (String phase : List.of("Syncing", "Syncing", "", "Pending", "Syncing")) {
        printer.phase(phase, "only in the status line");
        printer.once("start", () -> printer.terminal().println("started"));
      }
    }

    assertThat(output.toString(StandardCharsets.UTF_8).lines())
        .containsExactly("▶ Syncing", "started", "▶ Pending", "▶ Syncing");
  }
}
