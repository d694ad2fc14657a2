package io.siterecovery.pgctl;

import io.siterecovery.pgctl.Runbook.Row;
import io.siterecovery.pgctl.Runbook.Section;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code pgctl explain}: what a verdict or a refusal means, and what to do. */
final class ExplainCommand implements CommandSyntax.Command {

    private @Nullable String word;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Explains a verdict, a refusal or a condition, and says what to do.")
                .ignoringConsent()
                .optional(
                        "WORD",
                        "A printed word, or a word of a heading; default: all words.",
                        value -> word = value);
    }

    @Override
    public Integer call() {
        Terminal terminal = Terminal.ofProcess();
        Runbook runbook = Runbook.read();
        if (word == null) {
            terminal.sentence("", "", String.join(", ", runbook.words()));
            return 0;
        }
        List<Row> rows = runbook.rows(word);
        for (Row row : rows) {
            terminal.say(terminal.bold(word));
            for (int i = 0; i < row.cells().size(); i++) {
                terminal.sentence("  ", "  ", row.headings().get(i) + ": " + row.cells().get(i));
            }
        }
        if (!rows.isEmpty()) {
            return 0;
        }
        List<Section> sections = runbook.sections(word);
        for (Section section : sections) {
            terminal.say(terminal.bold(section.heading()));
            for (String line : section.text()) {
                if (line.startsWith(Runbook.CODE_INDENT)) {
                    terminal.say(line);
                } else {
                    terminal.sentence("", "", line);
                }
            }
            for (Row row : section.rows()) {
                terminal.sentence(
                        "- ",
                        "  ",
                        String.join(", ", row.words()) + ": " + String.join(" → ", row.cells()));
            }
        }
        if (sections.isEmpty()) {
            throw new Failure(
                    Failure.Kind.NOT_FOUND,
                    "nothing is known about " + word + ". All words: pgctl explain");
        }
        return 0;
    }
}
