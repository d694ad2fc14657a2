package io.siterecovery.pgctl.status;

import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.status.Runbook.Row;
import io.siterecovery.pgctl.status.Runbook.Section;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pgctl explain}: looks up a status or reason in the runbook. */
@Command(
    name = "explain",
    description = "Explain a status, reason or condition, and what to do about it.")
public final class ExplainCommand implements Callable<Integer> {

  @Mixin final IgnoredConsent consent = new IgnoredConsent();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WORD",
      description =
          "A term from pgctl's output, or a word in a runbook heading. Omit it to list all terms.")
  private @Nullable String term;

  @Override
  public Integer call() {
    Terminal terminal = Terminal.ofProcess();
    Runbook runbook = Runbook.read();
    if (term == null) {
      terminal.sentence("", "", String.join(", ", runbook.terms()));
      return 0;
    }
    List<Row> rows = runbook.rows(term);
    for (Row row : rows) {
      terminal.println(terminal.bold(term));
      for (int i = 0; i < row.cells().size(); i++) {
        terminal.sentence("  ", "  ", row.headings().get(i) + ": " + row.cells().get(i));
      }
    }
    if (!rows.isEmpty()) {
      return 0;
    }
    List<Section> sections = runbook.sections(term);
    for (Section section : sections) {
      terminal.println(terminal.bold(section.heading()));
      for (String line : section.text()) {
        if (line.startsWith(Runbook.CODE_INDENT)) {
          terminal.println(line);
        } else {
          terminal.sentence("", "", line);
        }
      }
      for (Row row : section.rows()) {
        terminal.sentence("- ", "  ", row.label() + ": " + String.join(" → ", row.cells()));
      }
    }
    if (sections.isEmpty()) {
      throw new Failure(
          Failure.Kind.NOT_FOUND,
          "no runbook entry for "
              + Failure.quoted(term)
              + ". To list all terms, run: pgctl explain");
    }
    return 0;
  }
}
