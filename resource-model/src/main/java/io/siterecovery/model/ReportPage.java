package io.siterecovery.model;

import io.siterecovery.model.ReportDocument.Cell;
import io.siterecovery.model.ReportDocument.Finding;
import io.siterecovery.model.ReportDocument.Section;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A report as one HTML page that can be archived and printed: it loads nothing and runs no script.
 */
public final class ReportPage {

  private static final String HEAD =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <style>
      body { font: 15px/1.45 system-ui, sans-serif; color: #151515; max-width: 66rem; margin: 2rem auto; padding: 0 1rem; }
      h2 { margin-top: 2rem; font-size: 1.15rem; break-after: avoid; }
      table { border-collapse: collapse; width: 100%; }
      th, td { text-align: left; vertical-align: top; padding: .35rem 1rem .35rem 0; border-bottom: 1px solid #ddd; }
      td, li, p { white-space: pre-wrap; overflow-wrap: break-word; }
      td:last-child { overflow-wrap: anywhere; }
      tr { break-inside: avoid; }
      th[scope=row] { width: 14rem; }
      .finding { margin: .5rem 0; padding: .6rem 1rem; border-left: 5px solid var(--tone); background: #f4f4f4; }
      .finding strong { display: block; }
      td[class] { color: var(--tone); font-weight: 600; }
      .success { --tone: #3d7317; }
      .warning { --tone: #8a5a00; }
      .danger { --tone: #b1380b; }
      .neutral { --tone: #5f6265; }
      </style>
      """;

  /** The page of a run, without the losses that were measured after it ended. */
  public static String of(RunReport report) {
    return render(ReportDocument.of(report, null));
  }

  public static String render(ReportDocument document) {
    return HEAD
        + String.join(
            "\n",
            text("title", document.title()),
            text("h1", document.title()),
            each(document.findings(), ReportPage::finding),
            each(document.sections(), ReportPage::section),
            "</html>");
  }

  private static String finding(Finding finding) {
    return "<p class=\"finding %s\"><strong>%s</strong>%s</p>"
        .formatted(
            finding.tone(),
            escape(finding.text()),
            finding.detail() == null ? "" : escape(finding.detail()));
  }

  private static String section(Section section) {
    List<List<Cell>> rows = section.rows();
    String body =
        switch (section.layout()) {
          case FACTS -> tag("table", each(rows, ReportPage::fact));
          case LIST -> tag("ul", each(rows, row -> text("li", row.getFirst().text())));
          case TABLE -> tag("table", head(section.columns()) + each(rows, ReportPage::row));
        };
    return text("h2", section.title()) + "\n" + body;
  }

  private static String fact(List<Cell> row) {
    return "<tr><th scope=\"row\">%s</th>%s</tr>"
        .formatted(escape(row.getFirst().text()), cell(row.getLast()));
  }

  private static String head(List<String> columns) {
    return tag("thead", tag("tr", each(columns, column -> text("th", column))));
  }

  private static String row(List<Cell> cells) {
    return tag("tr", each(cells, ReportPage::cell));
  }

  private static String cell(Cell cell) {
    return cell.tone() == null
        ? text("td", cell.text())
        : "<td class=\"%s\">%s</td>".formatted(cell.tone(), escape(cell.text()));
  }

  private static <T> String each(List<T> parts, Function<T, String> markup) {
    return parts.stream().map(markup).collect(Collectors.joining("\n"));
  }

  private static String text(String tag, String text) {
    return tag(tag, escape(text));
  }

  private static String tag(String tag, String markup) {
    return "<%1$s>%2$s</%1$s>".formatted(tag, markup);
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /** A duration as pgctl prints it, such as 45s, 5m00s or 1h02m03s. */
  public static String duration(long seconds) {
    if (seconds < 60) {
      return seconds + "s";
    }
    return seconds < 3600
        ? String.format(Locale.ROOT, "%dm%02ds", seconds / 60, seconds % 60)
        : String.format(
            Locale.ROOT, "%dh%02dm%02ds", seconds / 3600, seconds / 60 % 60, seconds % 60);
  }

  private ReportPage() {}
}
